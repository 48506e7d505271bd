import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { cluster } from "../../check/cluster/index.js";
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
  const [, day] = /--rules 5 --date (\S+)/.exec(out) ?? [];
  expect(isSoon(day)).toBe(true);
  expect(stored("out/failure.orlog")).toEqual({ rules: 5, day });
  expect(err).not.toContain("--rules");
});

test.each([
  ["--date 2031-02-03", 5, "2031-02-03"],
  ["--rules 2", 2, "2017-03-01"],
  ["--rules 3 --date 2031-02-03", 3, "2031-02-03"],
])("run %s has rules %i on %s", async (options, rules, day) => {
  const { err } = await orrery("run", "--out", "run.orlog", "--overwrite", ...options.split(" "));
  expect(stored("run.orlog")).toEqual({ rules, day });
  expect(err).not.toContain("note:");
});

test.each([
  ["a run", []],
  ["a run with an options file", ["--options", file("orrery.yaml", "copies: 1")]],
])("%s has the newest rules, lives today, and says how to repeat it", async (_, options) => {
  const { err } = await orrery("run", "--out", "run.orlog", "--overwrite", ...options);
  const day = /another day, add --date (\S+)/.exec(err)?.[1];
  expect(isSoon(day)).toBe(true);
  expect(stored("run.orlog")).toEqual({ rules: 5, day });
});

test("a scenario file with programs has the newest rules", async () => {
  const subject = cluster({ etcd: false, faults: "none", duration: "5s" }).program(
    "app.service",
    app,
  );
  file("own.yaml", String(subject).replace(/^"programs": .*$/m, '"programs": ["app.mjs"],'));
  await orreryIn(folder, "run", "own.yaml", "--out", "own.orlog");
  expect(stored("own.orlog").rules).toBe(5);
});

test.each([
  [[], /--rules 5 --date/],
  [["--rules", "2"], /--rules 2\n/],
])("a check of one seed with %j prints a command with %s", async (options, words) => {
  expect((await orrery("check", "--seeds", "1", ...options)).out).toMatch(words);
});

test.each([
  ["--faults 0", true],
  ["--faults 0 --rules 4", false],
  ["--faults 0 --properties fails.mjs", false],
  ["--seed 2", false],
])("a run with %s says that a saved command may need older rules: %s", async (options, says) => {
  const words = `run --program app.mjs --no-etcd ${options}`.split(" ");
  const { err } = await orreryIn(folder, ...words);
  expect(err.includes("add --rules 2 to repeat its run exactly")).toBe(says);
});

test("a kept failure has its own rules and day, also one that names none", async () => {
  const check = (...words: string[]) =>
    orrery("check", "--seeds", "2", "--workers", "1", "--failures", "kept", ...words);
  await check("--date", "2031-02-03");
  expect((await check()).out).toContain("--rules 5 --date 2031-02-03");
  const path = at(`kept/${readdirSync(at("kept"))[0]}`);
  const { rules: _rules, date: _date, ...older } = JSON.parse(readFileSync(path, "utf8"));
  writeFileSync(path, JSON.stringify(older));
  await check("--out", "older");
  expect(stored("older/failure.orlog")).toEqual({ rules: 2, day: "2017-03-01" });
});

test.each([
  ["--rules 6", "Expected 2 to 5. Later rules need a newer Orrery."],
  ["--date 30-02", "Expected a day such as"],
])("%s is refused", async (options, reason) => {
  expect(await orrery("run", ...options.split(" "))).toMatchObject({
    code: 2,
    err: expect.stringContaining(reason),
  });
});

test("a test names its rules and its day", async () => {
  const subject = cluster({ etcd: false, faults: "none", duration: "20s" })
    .program("app.service", app, { copies: 1 })
    .never("tells the day", (now) => now.said("day").length > 0);
  const messageOf = (options: object) => subject.check(options).catch((error) => error.message);
  expect(isSoon(/rules: 5, date: "(.*?)"/.exec(await messageOf({ seeds: 2 }))?.[1])).toBe(true);
  expect(await messageOf({ seed: 1 })).toContain(".check({ seed: 1, rules: 5, date: ");
  expect(await messageOf({ seed: 1, date: "2031-02-03" })).toContain('day "2031-02-03"');
  expect(await messageOf({ rules: 1 })).toBe("rules: found 1, expected 2 to 5");
});
