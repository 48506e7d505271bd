import { describe, expect, test } from "vitest";
import { FAILS, scratch, smallScenario } from "../testing/program.js";
import { orreryIn } from "../testing/reused.js";
import { shellIn } from "../testing/shell.js";

const { folder, file } = scratch();
const orrery = (...args: readonly string[]) => orreryIn(folder, ...args);

/** Ends before anything is simulated, with a message that names the scenario's own faults. */
const NO_SUCH_FAULT = ["--faults", "4095"];

describe.concurrent("a scenario that comes with the package is found by name", () => {
  const commands: readonly (readonly [string, readonly string[]])[] = [
    ["run", ["run", "service/classic", ...NO_SUCH_FAULT]],
    ["serve", ["serve", "first-light", ...NO_SUCH_FAULT]],
    ["run, with Windows' separator", ["run", "service\\classic", ...NO_SUCH_FAULT]],
  ];
  test.each(commands)("by %s", async (_, args) => {
    const { code, err } = await orrery(...args);
    expect(err).toContain("found fault 4095");
    expect(code).toBe(2);
  });

  test("by check", async () => {
    const { code, err } = await orrery("check", "first-light", "--variant", "none");
    expect(err).toContain("a scenario that has variants");
    expect(code).toBe(2);
  });

  test("by lint and fleet --scenario", async () => {
    expect(await orrery("lint", "first-light")).toMatchObject({ code: 0, err: "" });
    const { err } = await orrery("fleet", "--scenario", "first-light", "--at", "1s", "list-units");
    expect(err).toContain("first-light at 0:00:01.000: no fleetd runs on any host");
  });
});

test("a file of that path wins", async () => {
  file("vote-twice", smallScenario(FAILS));
  const { code, out } = await orrery("run", "vote-twice");
  expect(out).toContain("small, seed 1");
  expect(code).toBe(1);
});

test.each([
  ["frist-light", "Did you mean first-light?"],
  ["scenarios/first-light.yaml", "Did you mean first-light?"],
  ["classic", "Did you mean service/classic?"],
  ["service", "service/classic"],
  ["nothing-like-it", "orrery run"],
])("an unknown name, %s, gets suggestions", async (name, suggestion) => {
  const { code, err } = await orrery("run", name);
  expect(err).toContain(suggestion);
  expect(code).toBe(2);
});

test("run without an argument lists only the groups, each with its topic", async () => {
  const { code, out } = await orrery("run");
  const [, rows = "", next] = out.split("\n\n");
  expect([code, out.split("\n").length <= 24]).toEqual([0, true]);
  expect(rows).toMatch(/^ {2}update +\d+ {2}OS updates/m);
  expect(rows.split("\n").filter((row) => !/^ {2}\S+ +\d+ {2}\w/.test(row))).toEqual([]);
  expect(next).toMatch(/run --list general\n.*run --list\n/);
});

test.each([
  ["general", "first-light", "service/classic"],
  ["update/", "update/stories/wrong-clock", "first-light"],
  ["update/stories", "update/stories/wrong-clock", "update/groups"],
])("run --list %s has %s, but not %s", async (group, listed, other) => {
  const { code, out } = await orrery("run", "--list", group);
  expect([code, out.includes(`\n  ${listed} `), out.includes(other)]).toEqual([0, true, false]);
});

test.each([
  ["--list updat", "The groups are general, butane, etcd"],
  ["first-light --list", "takes no scenario"],
  ["--list --json", "no other option"],
])("run %s is refused", async (words, message) => {
  const { code, out, err } = await orrery("run", ...words.split(" "));
  expect([code, out, err]).toEqual([2, "", expect.stringContaining(message)]);
});

test("run --list lists every scenario with a sentence", async () => {
  const { code, out } = await orrery("run", "--list");
  expect(code).toBe(0);
  expect(out).toMatch(/^ {2}first-light +Five hosts/m);
  expect(out).toMatch(/^ {2}service\/classic +[A-Z]/m);
  expect(out).not.toContain("orrery: 1");
  const seeded = await orrery("run", "--seed", "3");
  expect(seeded).toMatchObject({ code: 2, out: "" });
  expect(seeded.err).toContain("'-s, --seed <n>' needs a scenario");
});

test("a bare check in a project points to its check, before and after the report", async () => {
  file("package.json", '{ "scripts": { "start": "node a.js" } }');
  const { code, err } = await shellIn(folder, "orrery check --for 1s --workers 1");
  expect(code).toBe(0);
  expect(err).toMatch(/^hint: this checks .* check \.\n/);
  expect(err).toMatch(/hint: this checked only .* check \.\n$/);
});
