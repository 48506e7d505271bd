import { copyFileSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, inject, test } from "vitest";
import { runs } from "../../core/kernel/testing/sample.js";
import { PROGRAM, scratch, smallScenario, spawned } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { folder, at, file } = scratch();
const [node] = PROGRAM;
const built = inject("built");

beforeAll(() => {
  mkdirSync(at("node_modules/orrery"), { recursive: true });
  copyFileSync(join(built, "package.json"), at("node_modules/orrery/package.json"));
  symlinkSync(join(built, "dist"), at("node_modules/orrery/dist"), "junction");
  symlinkSync(resolve("node_modules/fast-check"), at("node_modules/fast-check"), "junction");
});

const run = (name: string, text: string) =>
  spawned(node, ["--test", file(name, text)], folder).ended;

test("the guide's example for fast-check passes in a folder with the package", async () => {
  const example = readFileSync("property-tests/examples/generated.ts", "utf8")
    .replace("../../check/index.js", "orrery")
    .replace("../index.js", "orrery/property-tests");
  const text = example.replace("numRuns: 20", `numRuns: ${runs(20)}`);
  expect(await run("generated.mjs", text)).toMatchObject({ code: 0 });
});

test("the example of the guide passes in a folder with the package, and a failure names the bug that was switched on", async () => {
  const example = readFileSync("property-tests/examples/cluster.ts", "utf8")
    .replace("../../check/index.js", "orrery")
    .replace("seeds: 100", "seeds: 2");
  expect(await run("holds.mjs", example)).toMatchObject({ code: 0 });
  const bug = example.replace("<= 1", "<= 0").replace("seeds: 2", 'seeds: 2, bug: "etcd-14370"');
  const failed = await run("fails.mjs", bug);
  expect(failed.code).toBe(1);
  expect(failed.out).toContain('"one copy" was false');
  expect(failed.out).toContain('bug: "etcd-14370" })');
});

test("run and check take the properties of a module, and print what repeats a violation", async () => {
  const scenario = file("small.yaml", smallScenario("", "10s"));
  const holds = "always = { 'three hosts': (now) => now.hosts.length === 3 }";
  const module = file("holds.mjs", `export const ${holds};`);
  const held = await orrery("run", scenario, "-q", "--properties", module);
  expect(held).toMatchObject({ code: 0, err: "" });
  expect(held.out).toContain("✓ always: three hosts");

  const never = file("never.mjs", "export const never = { led: (now) => now.leader() !== null };");
  const checked = await orrery("check", scenario, "--seeds", "2", "--properties", never);
  expect(checked.code).toBe(1);
  expect(checked.out).toContain('"led" was true at 0:00:0');
  const line = /reproduce:\n {2}node \S+ (.*)\n/.exec(checked.out)?.[1] ?? "";
  const again = await orrery(...line.split(" "));
  expect(again.out).toContain('✗ "led" was true at 0:00:0');
  expect(again.code).toBe(1);
});

test.each([
  ["cannot fail", "{ within: '1h', holds: (now) => now.quorum() }"],
  ["never looked", "(now) => now.seconds < 99 || now.quorum()"],
])("a run whose property %s has no verdict", async (reason, mine) => {
  const scenario = file("small.yaml", smallScenario("", "10s"));
  const module = file(`${reason[0]}.mjs`, `export const always = { mine: ${mine} };`);
  const { code, out } = await orrery("run", scenario, "-q", "--properties", module);
  expect([code, out]).toEqual([3, expect.stringContaining(`? "mine" ${reason}`)]);
});

test("the log of a check lasts until its property has failed, also after the end of the scenario", async () => {
  const scenario = file("small.yaml", smallScenario("", "10s"));
  const late = "{ within: '25s', holds: (now) => now.hosts.length === 4 }";
  const module = file("late.mjs", `export const always = { late: ${late} };`);
  const checked = await orrery("check", scenario, "--properties", module, "--out", at("late"));
  expect(checked.code).toBe(1);
  const log = at("late/failure.orlog");
  const end = readFileSync(log, "utf8").trimEnd().split("\n").at(-1);
  expect(end).toContain('"at":25000000');
  expect((await orrery("verify", log)).code).toBe(0);
});

test("a module without properties is refused, and the message shows one", async () => {
  const scenario = file("small.yaml", smallScenario("", "10s"));
  const module = file("wrong.mjs", "export const alwais = {};");
  const { code, err } = await orrery("run", scenario, "--properties", module);
  expect(err).toContain("found a module that exports alwais");
  expect(err).toContain("export const always = {");
  expect(code).toBe(2);
});

test("a misspelt export is refused beside a right one", async () => {
  const scenario = file("small.yaml", smallScenario("", "10s"));
  const text = "export const allways = { a: () => false }, never = { b: () => false };";
  const { code, err } = await orrery("check", scenario, "--properties", file("typo.mjs", text));
  expect(err).toMatch(/found an export allways.*Did you mean always\?/);
  expect(code).toBe(2);
});

test("an export that only resembles a kind of properties gets a warning", async () => {
  const scenario = file("small.yaml", smallScenario("", "10s"));
  const text =
    "export const newer = { version: '2' }, always = { a: (now) => now.hosts.length > 0 };";
  const { code, err } = await orrery("run", scenario, "--properties", file("newer.mjs", text));
  expect(err).toContain("warning: the export newer is ignored");
  expect(code).toBe(0);
});

test("a property that keeps state gets no verdict, and what it prints stays out of the JSON", async () => {
  const scenario = file("small.yaml", smallScenario("", "10s"));
  const module = file(
    "state.mjs",
    `console.log("loaded");
    let last = 0;
    export const always = { later: ({ seconds }) => last <= (last = seconds) };`,
  );
  const words = ["--properties", module, "--seeds", "2", "--workers", "1", "--json"];
  const { code, out, err } = await orrery("check", scenario, ...words);
  expect(JSON.parse(out)).toMatchObject({
    failure: null,
    untested: [expect.stringContaining('"later" failed in seed 2, but not when')],
  });
  expect([code, err]).toEqual([3, expect.stringContaining("loaded")]);
});

test("scenarios for which there was no time are no pass", async () => {
  const [one, other] = ["one", "other"].map((name) =>
    file(`${name}.yaml`, smallScenario("", "10s")),
  );
  const { code, out } = await orrery("check", `${one}`, `${other}`, "--for", "1ms", "-w", "1");
  expect(out).toMatch(/no verdict.*\nno time for 1 scenario/);
  expect(code).toBe(3);
});

test("a fault that cannot strike is no pass, until the printed option allows it", async () => {
  const faults = "faults: { budget: { from: 6s, until: 8s, crash: { count: 1, for: 1s } } }";
  const hosts = "hosts: [{ name: box, os: { version: 1.0.0 } }]";
  const scenario = file("alone.yaml", `orrery: 1\nname: alone\nduration: 9s\n${hosts}\n${faults}`);
  const words = ["check", scenario, "--seeds", "2", "--workers", "1"];
  const { code, out } = await orrery(...words);
  expect([code, out]).toEqual([3, expect.stringMatching(/no crash fault can strike.*no verdict/s)]);
  const section = join(built, "docs/troubleshooting.md#the-runs-tested-too-little");
  expect(out.trimEnd().split("\n").at(-1)).toBe(`help: ${section}`);
  const option = /If this is meant, pass (.*)/.exec(out)?.[1] ?? "";
  const allowed = await orrery(...words, ...option.split(" "), "--json");
  expect([allowed.code, JSON.parse(allowed.out).warnings]).toEqual([0, []]);
});

test("a wrong word of a ready-made property is not taken for a wrong module", async () => {
  const { code, err } = await orrery("check", "first-light", "--properties", "isolated:repeatable");
  expect([code, err]).toEqual([
    2,
    expect.stringMatching(/^error: in --properties isolated:repeatable, the level/m),
  ]);
});
