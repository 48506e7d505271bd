import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { cluster } from "../../check/cluster/index.js";
import { withRuleDefaults } from "../flags/rules.js";
import { scratch } from "../testing/program.js";
import { orreryIn } from "../testing/reused.js";

const { folder, at, file } = scratch();
const app = file(
  "app.mjs",
  `console.log("say day " + new Date(Date.now() + 36e5).toISOString().slice(0, 10));
setInterval(() => {}, 1000);`,
);
file(
  "fails.mjs",
  `export const faults = {};
export const never = { "tells the day": (now) => now.said("day").length > 0 };`,
);
const orrery = (command: string, ...words: string[]) =>
  orreryIn(
    folder,
    command,
    ..."--program app.mjs --copies 1 --no-etcd --properties fails.mjs".split(" "),
    ...words,
  );

const isSoon = (day = "") => Math.abs(Date.parse(day) - Date.now()) < 25 * 36e5;

function stored(log: string) {
  const text = readFileSync(at(log), "utf8");
  const { programRules } = JSON.parse(text.split("\n", 1)[0] ?? "").origin.scenario;
  return { rules: programRules, day: /\b(\d{4}-\d\d-\d\d)\b/.exec(text)?.[1] };
}

test("a search has the newest rules and lives today, and its command names both", async () => {
  const { out, err } = await orrery("check", "--seeds", "2", "--workers", "1", "--out", "out");
  const [, day] = /--rules 4 --date (\S+)/.exec(out) ?? [];
  expect(isSoon(day)).toBe(true);
  expect(stored("out/failure.orlog")).toEqual({ rules: 4, day });
  expect(err).not.toContain("--rules");
});

test.each([
  ["", 2, "2017-03-01", true],
  ["--rules 2", 2, "2017-03-01", false],
  ["--date 2031-02-03", 3, "2031-02-03", true],
  ["--rules 4 --date 2031-02-03", 4, "2031-02-03", false],
  ["--rules 2 --date 2031-02-03", 2, "2031-02-03", false],
])("run %s has rules %i on %s", async (options, rules, day, hasNote) => {
  const words = options.split(" ").filter(Boolean);
  const { err } = await orrery("run", "--out", "run.orlog", "--overwrite", ...words);
  expect(stored("run.orlog")).toEqual({ rules, day });
  expect(err.includes(`note: one seed follows --rules ${rules}`)).toBe(hasNote);
});

test("a run with an options file keeps the rules of 0.6.0", async () => {
  await orrery("run", "--options", file("orrery.yaml", "copies: 1"), "--out", "options.orlog");
  expect(stored("options.orlog").rules).toBe(3);
});

test.each([
  [{ prepare: "true" }, false, 3],
  [{ prepare: "true" }, true, 4],
  [{ trial: "27" }, true, 3],
  [{ trial: "all" }, true, 4],
  [{ trial: "27", rules: 4 }, false, 4],
] as const)("%o, as a search: %s, has rules %i", (options, isSearch, rules) => {
  expect(withRuleDefaults(options, isSearch)).toMatchObject({ rules });
});

test("a run that lives today says how to repeat it on another day", async () => {
  const { err } = await orrery("run", "--rules", "3");
  expect(isSoon(/another day, add --date (\S+)/.exec(err)?.[1])).toBe(true);
});

test("a check of one seed keeps the rules of a saved command, and says so", async () => {
  const { out, err } = await orrery("check", "--seeds", "1");
  expect(out).not.toMatch(/--rules|--date/);
  expect(err).toContain("note: one seed follows --rules 2");
});

test("a kept failure has its own rules and day, also one that names none", async () => {
  const check = (...words: string[]) =>
    orrery("check", "--seeds", "2", "--workers", "1", "--failures", "kept", ...words);
  await check("--date", "2031-02-03");
  expect((await check()).out).toContain("--rules 4 --date 2031-02-03");
  const path = at(`kept/${readdirSync(at("kept"))[0]}`);
  const { rules: _rules, date: _date, ...older } = JSON.parse(readFileSync(path, "utf8"));
  writeFileSync(path, JSON.stringify(older));
  await check("--out", "older");
  expect(stored("older/failure.orlog")).toEqual({ rules: 2, day: "2017-03-01" });
});

test.each([
  ["--rules 5", "Expected 2 to 4. Later rules need a newer Orrery."],
  ["--date 30-02", "Expected a day such as"],
])("%s is refused", async (options, reason) => {
  expect(await orrery("run", ...options.split(" "))).toMatchObject({
    code: 2,
    err: expect.stringContaining(reason),
  });
});

test("a test names its rules and its day, unless it repeats a saved seed", async () => {
  const subject = cluster({ etcd: false, faults: "none", duration: "20s" })
    .program("app.service", app, { copies: 1 })
    .never("tells the day", (now) => now.said("day").length > 0);
  const messageOf = (options: object) => subject.check(options).catch((error) => error.message);
  expect(isSoon(/rules: 4, date: "(.*?)"/.exec(await messageOf({ seeds: 2 }))?.[1])).toBe(true);
  expect(await messageOf({ seed: 1 })).toContain(".check({ seed: 1 })");
  expect(await messageOf({ seed: 1, date: "2031-02-03" })).toContain('day "2031-02-03"');
  expect(await messageOf({ rules: 1 })).toBe("rules: found 1, expected 2 to 4");
});
