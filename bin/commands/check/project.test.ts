import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test, vi } from "vitest";
import { variablesOf } from "../../../check/procfile/index.js";
import { buildImage } from "../../../sim/images/testing.js";
import type { Options } from "../../flags/options.js";
import { withOptionsFile } from "../../flags/options-file.js";
import { scratch } from "../../testing/program.js";
import { looksLikeProject, withProject } from "./project.js";

const { at, file } = scratch();
let projects = 0;

/** The options that the check of a new project has, and what it says about them. */
function open(files: Record<string, string>, typed: Options = {}) {
  const folder = at(`project${++projects}`);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const error = vi.spyOn(console, "error").mockImplementation(() => {});
  const options = withProject(folder, typed);
  const said = error.mock.calls.join("\n").replaceAll(`${folder}/`, "");
  error.mockRestore();
  return { options, said, folder };
}

test.each([
  ["package.json", '{ "scripts": { "start": "node a.js" } }', true],
  ["Dockerfile", "FROM node", true],
  ["orrery.yaml", "ports: 80", true],
  ["package.json", "{ broken", false],
  ["cluster.yaml", "orrery: 1", false],
])("a folder with the file %s of %j looks like a project: %s", (name, text, expected) => {
  const folder = at(`project${++projects}`);
  mkdirSync(folder);
  writeFileSync(join(folder, name), text);
  expect(looksLikeProject(folder)).toBe(expected);
});

const SERVER = { Procfile: "web: node a.js", "a.js": "" };
const WITH_TOOL = `services:
  web: { image: shop, ports: ["80:80"], depends_on: [search] }
  search: { image: solr }
  admin: { image: phpmyadmin }`;

test("--without adds to the services that the check leaves out", () => {
  const typed = { without: ["search"], images: ["shop=shop.tar"] };
  expect(open({ "compose.yaml": WITH_TOOL }, typed)).toMatchObject({
    options: { without: ["search", "admin"] },
    said: expect.stringMatching(/^leaving out admin,/),
  });
});

test("a printed command has the whole list if the check has extended that of the options file", () => {
  const file = { optionsFile: "o.yaml", wordsOfFile: ["--without", "a"] };
  const both = ["--without", "a", "--without", "b"];
  expect(withOptionsFile(["--without", "a"], file)).toEqual(["--options", "o.yaml"]);
  expect(withOptionsFile(both, file)).toEqual(["--options", "o.yaml", ...both]);
});

test.each([
  [WITH_TOOL, /^using Procfile, and not compose.yaml.* --compose compose.yaml$/],
  ["services: { db: { image: postgres } }", /^$/],
])("a Procfile says that it wins over a Compose file with an application", (compose, said) => {
  expect(open({ ...SERVER, "compose.yaml": compose }).said).toMatch(said);
});

test.each([
  ["web: no-such-server", "package.json"],
  ["web: no-such-server\nworker: node a.js", "Procfile"],
])("beside a package, the Procfile %j leads to %s", (Procfile, name) => {
  const files = { Procfile, "package.json": '{"main":"a.js"}', "a.js": "" };
  const { options, folder } = open(files);
  expect(options.procfile).toBe(join(folder, name));
});

test("a Compose file that can run takes the place of a Procfile that cannot", async () => {
  const compose = 'services: { web: { image: shop, command: /a, ports: ["80:80"] } }';
  const files = { Procfile: "web: no-such-server", "compose.yaml": compose };
  expect(open(files).said).toMatch(/^using Procfile, and not compose.yaml/);
  await buildImage(at("shop.tar"), { name: "shop", layers: [{ "/a": "" }] });
  const docker = `#!/bin/sh\n[ $2 = inspect ] && echo ${"a".repeat(64)} 1 || cp ${at("shop.tar")} $4`;
  mkdirSync(at("engine"));
  chmodSync(file("engine/docker", docker), 0o755);
  vi.stubEnv("PATH", `${at("engine")}:${process.env.PATH}`);
  vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  const { said } = open(files);
  vi.unstubAllEnvs();
  expect(said).toMatch(/^using compose.yaml, because Procfile cannot run here/);
});

test("images choose the Compose file beside a Procfile", () => {
  const { options } = open({ ...SERVER, "compose.yaml": WITH_TOOL }, { images: ["shop=shop.tar"] });
  expect(options.compose).toMatch(/compose.yaml$/);
});

test("the example stands for a missing .env, without its placeholders", () => {
  const example =
    "KEY=change-me\nEMPTY=\nPORT=your-port\nDATABASE_URL=postgres://USER:PASSWORD@HOST:PORT/NAME";
  const { options, said, folder } = open({ ...SERVER, ".env.example": example });
  expect([options.dotenv, said]).toEqual([
    join(folder, ".env.example"),
    expect.stringMatching(/^using .env.example, because there is no .env/),
  ]);
  expect(variablesOf(join(folder, "Procfile"), options)).toEqual({ KEY: "change-me" });
  for (const own of [".env", ".env.local"])
    expect(open({ ...SERVER, ".env.example": example, [own]: "" }).options.dotenv).toBeUndefined();
});

test.each([
  ["a.js", "process.env.SHOP_KEY + process.env.HOME + process.env.SHOP_MODE"],
  ["a.js", "const { SHOP_KEY, SHOP_MODE = 1 } = process.env;"],
  ["a.py", 'os.environ.get("SHOP_KEY")'],
  ["a.py", "class Settings(BaseSettings):\n    shop_key: str"],
  ["a.go", 'os.Getenv("SHOP_KEY")'],
  ["a.rb", "ENV.fetch('SHOP_KEY')"],
])("a variable that only the shell sets is named if %s has %s", (file, text) => {
  for (const name of ["SHOP_KEY", "SHOP_MODE", "SHOP_UNUSED"]) vi.stubEnv(name, "a-secret");
  const { said } = open({ ...SERVER, [file]: text }, { env: ["SHOP_MODE=1"] });
  vi.unstubAllEnvs();
  expect(said).toMatch(/^your shell sets SHOP_KEY, which .* --env SHOP_KEY="\$SHOP_KEY"$/);
  expect(said).not.toContain("a-secret");
});

const UNBUILT = `services:
  web: { build: ., depends_on: [search] }
  search: { image: solr }`;

test.each<[Record<string, string>, Options, RegExp]>([
  [
    { "compose.yaml": UNBUILT, Dockerfile: "FROM node\nCMD node a.js", "a.js": "" },
    { procfile: "compose.yaml" },
    /^compose.yaml cannot run here, so the service starts without containers/,
  ],
  [
    { "compose.yaml": UNBUILT, Dockerfile: "FROM node\nCMD no-such-tool" },
    { compose: "compose.yaml" },
    /found the command no-such-tool for web.*\na Procfile needs no image/,
  ],
  [
    {
      "compose.yaml": UNBUILT,
      Dockerfile: "FROM node\nCMD node a.js",
      "a.js": "",
      "package.json": '{"dependencies":{"express":"5"}}',
    },
    { compose: "compose.yaml" },
    /found no node_modules for web/,
  ],
  [{ Dockerfile: "FROM node\nCMD node a.js $PORT", "a.js": "" }, { procfile: "Dockerfile" }, /^$/],
])("a project without images and with %j gets %j", (files, expected, message) => {
  const { options, said, folder } = open(files);
  expect(JSON.stringify(options).replaceAll(`${folder}/`, "")).toBe(JSON.stringify(expected));
  expect(said).toMatch(message);
});
