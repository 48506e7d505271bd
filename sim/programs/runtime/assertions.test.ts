import { afterEach, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { cluster, type Settings } from "../../../check/cluster/index.js";
import { runLine } from "../native/testing/run.js";

const { folder, file } = scratch();

const PRELUDE = `import fs from "node:fs";
const { ANTITHESIS_SDK_LOCAL_OUTPUT: path, ANTITHESIS_OUTPUT_DIR: dir } = process.env;
const json = (display_type, message, more) => JSON.stringify({
  antithesis_assert: { display_type, message, hit: true, condition: false, location: { file: "app.mjs", begin_line: 7 }, ...more },
});
const report = (...given) => fs.appendFileSync(path, json(...given) + "\\n");
const broken = json("Always", "é holds");
`;
const FAILURE = 'Always "é holds" failed on app-1 at app.mjs:7';

function check(source: string, settings: Settings = {}) {
  return cluster({ etcd: false, faults: "none", duration: "10s", ...settings })
    .program("app.service", file("app.mjs", `${PRELUDE}${source}\nsetInterval(() => {}, 1000);`), {
      copies: 1,
    })
    .check({ seeds: 2, tested: true });
}

/** Returns the function that takes the warnings so far, without their advice. */
function catchWarnings(): () => string[] {
  const { calls } = vi.spyOn(console, "warn").mockImplementation(() => {}).mock;
  return () =>
    calls.splice(0).map(([text]) => String(text).replace(/^warning: |\. If this.*/g, ""));
}

afterEach(() => void vi.restoreAllMocks());

describe("a false Always fails a check", () => {
  test.each([
    ["appended", 'report("Always", "é holds")'],
    [
      "in the folder",
      'fs.mkdirSync(dir, { recursive: true }); fs.writeFileSync(dir + "/sdk.jsonl", broken, { flush: true })',
    ],
    ["in a stream", 'fs.createWriteStream(path).write(broken + "\\n")'],
    [
      "byte by byte",
      "for (const byte of Buffer.from(broken)) fs.appendFileSync(path, Buffer.of(byte))",
    ],
    ["after a removal", "fs.rmSync(path); fs.appendFileSync(path, broken)"],
    [
      "after a truncation",
      'const fd = fs.openSync(path, "w+"); fs.ftruncateSync(fd); fs.fchmodSync(fd, 0o644); fs.writeSync(fd, broken, 0)',
    ],
    [
      "with other spacing and order, among other records",
      `fs.appendFileSync(path, '{"antithesis_sdk":{}}\\nnoise\\n { "at": NaN, "antithesis_assert" : ' + broken.slice(21) + "\\r\\n")`,
    ],
    [
      "without display_type",
      'report(undefined, "é holds", { assert_type: "always", must_hit: true })',
    ],
    ["printed", "console.log(broken)"],
    ["before a throw", 'report("Always", "é holds"); throw new Error("gives up")'],
  ])("%s", async (_, source) => {
    await expect(check(source)).rejects.toThrow(FAILURE);
  });

  test("with the beginning of long details that come first", async () => {
    const source = `fs.appendFileSync(path, broken.replace(":{", ':{"details":{"long":"' + "x".repeat(3e6) + '","n":4},'))`;
    await expect(check(source)).rejects.toThrow(
      `${FAILURE} with {"long":"${"x".repeat(200)}…","n":4}`,
    );
  });

  test.each(["disk-full", "disk-error"])("during a fault %s", async (kind) => {
    const faults = { plan: [{ kind, host: "app-1", at: "3s", for: "6s" }] };
    const source = `setInterval(() => { try { fs.writeFileSync("data", "1") } catch { report("Always", "é holds") } }, 500)`;
    await expect(check(source, { faults })).rejects.toThrow(FAILURE);
  });

  test("after a power loss", async () => {
    const faults = { plan: [{ kind: "crash", host: "app-1", at: "4s", for: "1s" }] };
    const source = `if (fs.existsSync("mark") && fs.existsSync(path)) report("Always", "é holds");
      fs.existsSync(path); fs.writeFileSync("mark", "1", { flush: true }); fs.fsyncSync(fs.openSync("."));`;
    await expect(check(source, { faults, duration: "40s" })).rejects.toThrow(FAILURE);
  });
});

test.each(["AlwaysOrUnreachable", "Unreachable"])("a violated %s fails a check", async (type) => {
  await expect(check(`report("${type}", "no")`)).rejects.toThrow(`${type} "no" failed on app-1`);
});

const MIXED = `for (const type of ["Always", "AlwaysOrUnreachable", "Sometimes", "Reachable", "Unreachable"])
  report(type, "idle " + type, { hit: false });
report("Always", "Go application under test compiled with CGO enabled");
report("Reachable", "met");
report("Sometimes", "flips");
report("Sometimes", "flips", { condition: true });
fs.appendFileSync(dir + "/other.jsonl", broken + "\\n");`;

test("a check warns of the assertions that no run made true, and the device is no point of I/O", async () => {
  const warnings = catchWarnings();
  const tested = await check(MIXED, { accept: ["idle Reachable"] });
  expect(warnings()).toEqual([
    'Always "idle Always" at app.mjs:7 was never reached in any of 2 runs',
    'Sometimes "idle Sometimes" at app.mjs:7 was never true in any of 2 runs',
  ]);
  expect(tested.assertions?.at(-1)).toMatchObject({ message: "flips", reached: 2, satisfied: 2 });
  expect(tested.programs[0]?.points).toBeUndefined();
  await check(MIXED, { accept: ["assertions"] });
  expect(warnings()).toEqual([]);
});

test("a check cannot tell if it cannot read an assertion", async () => {
  await expect(
    check('report("Reachable", "met"); fs.appendFileSync(path, broken.slice(0, 30) + "\\n")'),
  ).rejects.toThrow(/^Could not tell: an assertion was not judged/);
});

test.each([
  ["", "/dev/orrery/sdk.jsonl /dev/orrery true"],
  ["ANTITHESIS_SDK_LOCAL_OUTPUT=own", "own undefined true"],
  ["ANTITHESIS_SDK_LOCAL_OUTPUT=", " undefined true"],
  ["ANTITHESIS_OUTPUT_DIR=own", "/dev/orrery/sdk.jsonl own true"],
  ["ANTITHESIS_OUTPUT_DIR=", "/dev/orrery/sdk.jsonl undefined true"],
] as const)("a line with %j sees %j", async (own, seen) => {
  file("shows.mjs", `${PRELUDE}console.log(path, dir, fs.existsSync("/dev/orrery/sdk.jsonl"))`);
  const { lives } = await runLine(folder, `${own} node shows.mjs`);
  expect(lives[0]?.printed).toBe(`${seen}\n`);
});
