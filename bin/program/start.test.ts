import { spawnSync } from "node:child_process";
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { expect, inject, test } from "vitest";
import { PROGRAM, scratch } from "../testing/program.js";

const { at, file } = scratch();
const unit = file("web.service", "[Service]\nExecStart=/opt/wéb\nRestart=sometimes\n");

function node(cache: string, ...words: string[]) {
  const env = { ...process.env, XDG_CACHE_HOME: cache };
  const { status, stdout, stderr } = spawnSync(PROGRAM[0], words, { env, encoding: "utf8" });
  return { status, stdout, stderr };
}
const orrery = (cache: string, ...words: string[]) => node(cache, PROGRAM[1], ...words);

const cachesIn = (home: string): string[] =>
  readdirSync(join(home, "orrery/code")).map((name) => join(home, "orrery/code", name));

test("a command says the same without a cache, with one, with a damaged one, and if it can store none", () => {
  const first = orrery(at("cache"), "lint", unit);
  expect([first.status, first.stdout]).toEqual([1, expect.stringContaining("Restart")]);
  const [path = "", ...others] = cachesIn(at("cache"));
  expect([others, statSync(path).mode & 0o777]).toEqual([[], 0o600]);
  const whole = readFileSync(path);
  expect(orrery(at("cache"), "lint", unit)).toEqual(first);
  const flipped = whole.map((byte, i) => (i > 5_000 && i % 97 === 0 ? ~byte : byte));
  for (const damaged of [Buffer.alloc(0), whole.subarray(0, -100), flipped]) {
    writeFileSync(path, damaged);
    expect(orrery(at("cache"), "lint", unit)).toEqual(first);
    expect(readFileSync(path).equals(damaged)).toBe(false);
  }
  expect(orrery(unit, "lint", unit)).toEqual(first);
});

test("a cache is used as it is, unless others may have written it", () => {
  const words = ["check", "first-light", "--seeds", "0"];
  const files = () => cachesIn(at("kept")).map((path) => statSync(path).ino);
  orrery(at("kept"), ...words);
  const before = files();
  orrery(at("kept"), ...words);
  expect(files()).toEqual(before);
  for (const path of cachesIn(at("kept"))) chmodSync(path, 0o666);
  orrery(at("kept"), ...words);
  expect(cachesIn(at("kept")).map((path) => statSync(path).mode & 0o777)).toEqual([0o600]);
});

/** The scripts that a command has compiled, as its cache lists them. */
function loadedBy(...words: string[]): string {
  const home = at(words.join("-").replaceAll("/", ""));
  orrery(home, ...words);
  const head = readFileSync(cachesIn(home)[0] ?? "", "latin1")
    .slice(4)
    .split("\n", 1)[0];
  const names = JSON.parse(head ?? "")[1].map(([name]: [string]) => name);
  const own = names.filter((name: string) => name !== "shared.js");
  return own
    .map((name: string) => readFileSync(join(inject("built"), "dist/chunks", name), "latin1"))
    .join();
}

test("small commands do not load the simulator, and a run does not load gRPC", () => {
  const SIMULATOR = "var Simulation = class";
  const log = at("small.orlog");
  const scenario = file("small.yaml", "orrery: 1\nname: a\nduration: 1s\nhosts: 1\n");
  const run = loadedBy("run", scenario, "--out", log);
  expect([run.includes(SIMULATOR), run.includes("grpc-node-js")]).toEqual([true, false]);
  for (const words of [
    ["run", "--help"],
    ["lint", unit],
    ["log", log],
  ])
    expect(loadedBy(...words).includes(SIMULATOR)).toBe(false);
});

test("the entries of the library share one copy of the code, and CommonJS can require them", () => {
  const entry = (path: string) =>
    JSON.stringify(pathToFileURL(join(inject("built"), "dist", path)).href);
  const code = `const [a, b] = [${entry("sim/index.js")}, ${entry("sim/index.js")} + "?again"];
    const required = require(require("node:url").fileURLToPath(a));
    import(b).then((again) => console.log(typeof required.judge, again.judge === required.judge));`;
  expect(node(at("library"), "-e", code).stdout).toBe("function true\n");
});

test("lint tells a compressed file from a damaged one", () => {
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

test("a cache that does not fit on the disk leaves no part of itself", () => {
  const env = { ...process.env, XDG_CACHE_HOME: at("full") };
  const words = ["-c", 'trap "" XFSZ; ulimit -f 8; exec "$@"', "sh", ...PROGRAM, "lint", unit];
  const { stdout } = spawnSync("sh", words, { env, encoding: "utf8" });
  expect(stdout).toContain("Restart");
  expect(cachesIn(at("full"))).toEqual([]);
});
