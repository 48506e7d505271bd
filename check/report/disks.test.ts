import { execSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { loadDotenvs } from "../../sim/scenario/index.js";
import { cluster, unique } from "../cluster/index.js";

const { at } = scratch();

/** Breaks the property at the server's second start. */
const FAIL = 'if (!process.env.REAL) console.log("say started 1");';

/** Checks a project whose server fails. Returns all that the check has printed or written, and a way to run its proof. */
async function failure(
  name: string,
  files: Readonly<Record<string, string>>,
  environment: Record<string, string> = {},
) {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(join(name, path))), { recursive: true });
    writeFileSync(at(join(name, path)), text);
  }
  const out = at(`${name} out`);
  const servers = cluster({ duration: "30s" })
    .procfile(at(`${name}/Procfile`), { environment })
    .always("once", unique("started"));
  const { message } = await servers.check({ seed: 1, faults: "[]", out }).catch((error) => error);
  const written = readdirSync(out, { recursive: true, encoding: "utf8" })
    .map((path) => join(out, path))
    .filter((path) => statSync(path).isFile())
    .map((path) => readFileSync(path, "utf8"));
  const env = { PATH: process.env.PATH, REAL: "1" };
  const prove = (): string =>
    String(execSync(/\(cd .*/.exec(message)?.[0] ?? "", { env, stdio: "pipe" }));
  return { out, scenario: servers.scenario, left: [message, ...written].join("\n"), prove };
}

test("the simulated and the real server get the values of .env, and nothing that is left has them", async () => {
  const { out, left, prove } = await failure("secrets", {
    Procfile: "web: URL=db://$PIN@host node app.cjs --pin=$PIN $FLAGS '$PIN'",
    ".env": `PIN=hush1 # short\r\nFLAGS=-k hush2\nEMPTY=\nODD=hush3'$(x)#%h\nexport KEY="hush4-line\nPIN=hush5-line\\n"`,
    "app.cjs": `const fs = require("fs"), { URL, EMPTY, ODD, KEY, REAL } = process.env;
      const seen = JSON.stringify([...process.argv.slice(2), URL, EMPTY, ODD, KEY]);
      ${FAIL}
      fs.writeFileSync("seen", btoa(seen));
      console.log(REAL ? seen : KEY);
      if (!REAL) throw new Error(ODD);`,
  });
  const seen = [
    "--pin=hush1",
    "-k",
    "hush2",
    "$PIN",
    "db://hush1@host",
    "",
    "hush3'$(x)#%h",
    "hush4-line\nPIN=hush5-line\n",
  ];
  expect(left).not.toContain("hush");
  expect(JSON.parse(atob(readFileSync(join(out, "disks/web/seen"), "utf8")))).toEqual(seen);
  expect(JSON.parse(prove())).toEqual(seen);
  rmSync(at("secrets/.env"));
  expect(prove).toThrow("ENOENT");
});

test("a run is repeated only with its own values, in any order and among others", async () => {
  const { scenario } = await failure("again", {
    Procfile: "web: node app.cjs",
    ".env": "A=1\nB=2",
    "app.cjs": FAIL,
  });
  const moved = JSON.parse(JSON.stringify(scenario).replace("again/.env", "again/other"));
  expect(loadDotenvs(moved)).toMatchObject({ diagnostics: [{ found: "no such file" }] });
  writeFileSync(at("again/other"), "A=1\nB=3");
  expect(loadDotenvs(moved)).toMatchObject({ diagnostics: [{ found: "other values" }] });
  writeFileSync(at("again/other"), "B='2'\nC=3\nA=1");
  expect(loadDotenvs(moved).ok).toBe(true);
});

test("the real server finds the files that it has opened, but private, removed and unused ones are not copied", async () => {
  const { left, prove } = await failure("config", {
    Procfile: "web: cd api && node app.cjs",
    ".env": "A=hush1",
    "api/tls.key": "hush2",
    "api/unused": "hush3",
    "api/removed": "hush4",
    "api/old": "renamed",
    "api/logs/.gitkeep": "",
    "conf/app.json": "config",
    "api/app.cjs": `const fs = require("fs"), read = (path) => fs.readFileSync(path, "utf8");
      if (fs.readdirSync(".").includes("removed")) {
        read("removed"), fs.rmSync("removed"), fs.renameSync("old", "new");
        fs.writeFileSync("../data", "data"), fs.symlinkSync("../data", "link");
      }
      fs.statSync("logs");
      const seen = ["../.env", "tls.key", "../conf/app.json", "new", "link"].map(read);
      if (process.env.REAL) console.log(...seen);
      ${FAIL}`,
  });
  expect(left).not.toContain("hush");
  expect(prove()).toBe("A=hush1 hush2 config renamed data\n");
});

test("paths in arguments and variables lead to the copies, and control characters survive", async () => {
  const TEXT = "it's\ta\n\nb\n";
  const { left, prove } = await failure(
    "paths",
    {
      Procfile: `web: node app.cjs ../up --in=${at("paths/in")} $FLAG`,
      ".env": `FLAG=--hush=${at("flag")}\nFILE=${at("variable")}`,
      "app.cjs": `const fs = require("fs"), { FILE, REAL, TEXT } = process.env;
      const paths = [...process.argv.slice(2), FILE].map((word) => word.replace(/^--(in|hush)=/, ""));
      if (REAL) console.log(paths.map((path) => fs.readFileSync(path)) + TEXT);
      else paths.forEach((path, i) => fs.writeFileSync(path, String(i)));
      ${FAIL}`,
    },
    { TEXT },
  );
  expect(left).not.toContain("hush");
  expect(prove()).toBe(`0,1,2,3${TEXT}\n`);
});
