import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { cluster } from "../../check/cluster/index.js";
import { ClusterSeries } from "../../check/cluster/series.js";
import { judge } from "../../sim/runs/index.js";
import { scenarioFromJson } from "../../sim/scenario/index.js";
import { loadPlugins } from "../../sim/simulation/index.js";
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

test("a search has the rules of this version and lives today, and its command names both", async () => {
  const { out, err } = await orrery("check", "--seeds", "2", "--workers", "1", "--out", "out");
  const [, day] = /--rules 7 --date (\S+)/.exec(out) ?? [];
  expect(isSoon(day)).toBe(true);
  expect(stored("out/failure.orlog")).toEqual({ rules: 7, day });
  expect(err).not.toContain("--rules");
});

test.each([
  ["--date 2031-02-03", 7, "2031-02-03"],
  ["--rules 3 --date 2031-02-03", 7, "2031-02-03"],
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
  expect(stored("run.orlog")).toEqual({ rules: 7, day });
});

test("a scenario file with programs has the newest rules", async () => {
  const subject = cluster({ etcd: false, faults: "none", duration: "5s" }).program(
    "app.service",
    app,
  );
  file("own.yaml", String(subject).replace(/^"programs": .*$/m, '"programs": ["app.mjs"],'));
  await orreryIn(folder, "run", "own.yaml", "--out", "own.orlog");
  expect(stored("own.orlog").rules).toBe(7);
});

test.each([[[]], [["--rules", "2"]]])(
  "a check of one seed with %j fails, and its command names the rules that have run it",
  async (options) => {
    const { code, out } = await orrery("check", "--seeds", "1", ...options);
    expect([code, out]).toEqual([1, expect.stringMatching(/--rules 7 --date/)]);
  },
);

const OTHER_VERSION = "came from another version of Orrery (rules 4, and this one has 7)";
file(
  "holds.mjs",
  "export const faults = {};\nexport const always = { holds: (now) => now.said('day').length < 99 };",
);
const passing = (command: string, ...words: string[]) =>
  orreryIn(
    folder,
    command,
    ..."--program app.mjs --copies 1 --no-etcd --properties holds.mjs".split(" "),
    ...words,
  );

test("a run under another number exits with 1 if it fails, and with 3 if it passes", async () => {
  const failed = await orrery("run", "--rules", "4");
  expect([failed.code, failed.err]).toEqual([1, expect.not.stringContaining(OTHER_VERSION)]);
  expect((await passing("run", "--rules", "7")).code).toBe(0);
  const passed = await passing("run", "--rules", "4");
  expect([passed.code, passed.out]).toEqual([3, expect.stringContaining(OTHER_VERSION)]);
});

test("a check that passes under another number has no verdict in any form of its report", async () => {
  const check = (...words: string[]) => passing("check", "--seeds", "1", ...words);
  expect((await check("--rules", "7")).code).toBe(0);
  const { code, out } = await check(
    "--options",
    file("old.yaml", "rules: 4"),
    "--junit",
    "old.xml",
  );
  expect([code, out]).toEqual([
    3,
    expect.stringMatching(/^Could not tell \(\w+\): this command came/),
  ]);
  expect(out).toContain("#the-command-came-from-another-version");
  expect(readFileSync(at("old.xml"), "utf8")).toContain(OTHER_VERSION);
  const json = await check("--rules", "4", "--json");
  expect([json.code, JSON.parse(json.out)]).toMatchObject([3, { outcome: "untested", rules: 7 }]);
});

test.each([
  ["--faults 0", true],
  ["--faults 0 --rules 4", false],
  ["--faults 0 --properties fails.mjs", false],
  ["--seed 2", false],
])("a run with %s says that it may be a saved command without rules: %s", async (options, says) => {
  const words = `run --program app.mjs --no-etcd ${options}`.split(" ");
  const { err } = await orreryIn(folder, ...words);
  expect(err.includes("if an earlier version of Orrery has printed")).toBe(says);
});

test("a kept failure has its own day, and passes now only if this version has kept it", async () => {
  const search = ["--seeds", "2", "--workers", "1", "--failures", "kept"];
  await orrery("check", ...search, "--date", "2031-02-03");
  expect((await orrery("check", ...search)).out).toContain("--rules 7 --date 2031-02-03");
  expect((await passing("check", ...search)).out).toContain("passes now");

  const path = `kept/${readdirSync(at("kept"))[0]}`;
  const kept = JSON.parse(readFileSync(at(path), "utf8"));
  // 0.5.0 has stored neither field.
  for (const [rules, fields] of [
    [4, { rules: 4 }],
    [2, { rules: undefined, date: undefined }],
  ] as const) {
    writeFileSync(at(path), JSON.stringify({ ...kept, ...fields }));
    expect((await orrery("check", ...search)).out).toContain(`${path} still fails`);
    const doubt = `${path} came from another version of Orrery (rules ${rules},`;
    const { out } = await passing("check", ...search);
    expect(out).toContain(doubt);
    expect(out).not.toContain("passes now");
    const alone = await passing("run", "--failure", path);
    expect([alone.code, alone.out]).toEqual([3, expect.stringContaining(doubt)]);
  }
});

test.each([
  ["--rules 8", "Expected 2 to 7. Later rules need a newer Orrery."],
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
  expect(isSoon(/rules: 7, date: "(.*?)"/.exec(await messageOf({ seeds: 2 }))?.[1])).toBe(true);
  expect(await messageOf({ seed: 1 })).toContain(".check({ seed: 1, rules: 7, date: ");
  expect(await messageOf({ seed: 1, date: "2031-02-03" })).toContain('day "2031-02-03"');
  expect(await messageOf({ rules: 1 })).toBe("rules: found 1, expected 2 to 7");
});

test("a test under another number fails if its run does, and has no verdict otherwise", async () => {
  const options = { etcd: false, faults: "none", duration: "20s" } as const;
  const subject = (days: number) =>
    cluster(options)
      .program("app.service", app, { copies: 1 })
      .always("tells few days", (now) => now.said("day").length < days);
  await expect(subject(1).check({ seed: 1, rules: 4 })).rejects.toThrow("{ seed: 1, rules: 7,");
  await subject(99).check({ seed: 1, rules: 7 });
  await expect(subject(99).check({ seed: 1, rules: 4 })).rejects.toThrow(OTHER_VERSION);
  const series = new ClusterSeries({ rules: 4 });
  await series.add(subject(99), 1, null);
  await expect(series.conclude()).rejects.toThrow(OTHER_VERSION);

  // The test that `--out` writes names its number in the scenario.
  const { scenario } = subject(99);
  expect((await loadPlugins(scenario)).ok).toBe(true);
  expect(judge({ scenario, seed: 1 }).failed).toBe(false);
  expect(() => judge({ scenario: { ...scenario, programRules: 4 }, seed: 1 })).toThrow(
    OTHER_VERSION,
  );
});

test("the scenario of a log opens with the switches of earlier versions", () => {
  const { scenario } = cluster({ etcd: false }).procfile(file("Procfile", "web: node app.mjs"));
  const switches = { masks_forms: true, shows_common: true, masks_short: true };
  const dotenv = [{ module: ".env", prefix: "DOTENV", names: [], hash: "", ...switches }];
  const old = { programRules: 3, corrections: 4, recordsDaemons: true };
  const stored = { ...scenario, ...old, procfile: { ...scenario.procfile, dotenv } };
  expect(scenarioFromJson(JSON.parse(JSON.stringify(stored)), "old.orlog")).toMatchObject({
    ok: true,
    value: { programRules: 3 },
  });
});
