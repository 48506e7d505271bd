import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { formatFinding, lintText } from "../../sim/lint/index.js";
import { QUICK_COMMANDS, scriptOf } from "../quick/commands.js";
import { PROGRAM, scratch } from "../testing/program.js";

const { at, file } = scratch();

function orrery(cache: string, ...words: string[]) {
  const [node, program] = PROGRAM;
  const env = { ...process.env, XDG_CACHE_HOME: cache };
  const { status, stdout, stderr } = spawnSync(node, [program, ...words], {
    env,
    encoding: "utf8",
  });
  return { status, stdout, stderr };
}

test.each(QUICK_COMMANDS)("the script prints the help of %s as the whole program does", (name) => {
  const help = orrery(at("helps"), name, "--help");
  expect(help.stdout).toContain(`Usage: orrery ${name}`);
  expect(help).toEqual(orrery(at("helps"), "help", name));
});

test("the help of run loads no schemas, and neither it nor lint loads the simulator", () => {
  const script = (name: string) =>
    readFileSync(join(dirname(PROGRAM[1]), "..", scriptOf(name)), "latin1");
  const has = (name: string) =>
    ["sim/scenario/schema/schema.ts", "sim/simulation/journal.ts", "zod/v4/locales/de.js"].map(
      (source) => script(name).includes(source),
    );
  expect(has("run")).toEqual([false, false, false]);
  expect(has("lint")).toEqual([true, false, false]);
  expect(has("check").slice(0, 2)).toEqual([true, true]);
});

test("the script of lint finds in a scenario what the library finds", () => {
  const text =
    "orrery: 1\nname: 7\nduration: soon\nhosts: [{ name: a, count: -1 }]\nbugs: [no]\nzone: a\n";
  const path = file("broken.yaml", text);
  const lines = lintText(path, text, "scenario").map((finding) => `${formatFinding(finding)}\n`);
  expect(lines.length).toBeGreaterThan(3);
  expect(orrery(at("scenario"), "lint", path).stdout).toBe(lines.join(""));
});

test("lint says the same without a cache, with one, with a damaged one, and if it can store none", () => {
  const unit = file("web.service", "[Service]\nExecStart=/opt/wéb\nRestart=sometimes\n");
  const first = orrery(at("cache"), "lint", unit);
  expect([first.status, first.stdout]).toEqual([1, expect.stringContaining("Restart")]);
  const folder = at("cache/orrery/code");
  const [name = "", ...others] = readdirSync(folder);
  expect(others).toEqual([]);
  expect(orrery(at("cache"), "lint", unit)).toEqual(first);
  writeFileSync(join(folder, name), "damaged");
  expect(orrery(at("cache"), "lint", unit)).toEqual(first);
  expect(readFileSync(join(folder, name)).length).toBeGreaterThan(1_000);
  expect(orrery(unit, "lint", unit)).toEqual(first);
});

test("the script of lint tells a compressed file from a damaged one", () => {
  const whole = gzipSync("text");
  const codes = [whole, whole.subarray(0, -1)].map((bytes) => {
    const contents = { compression: "gzip", source: `data:;base64,${bytes.toString("base64")}` };
    const config = {
      ignition: { version: "3.3.0" },
      storage: { files: [{ path: "/etc/a", contents }] },
    };
    return orrery(at("gzip"), "lint", file("a.ign", JSON.stringify(config))).status;
  });
  expect(codes).toEqual([0, 1]);
});
