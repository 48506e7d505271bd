import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import { findingOf } from "../../check/report/index.js";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { judge, loadScenario } from "../../sim/index.js";
import { inProcess, startInProcess } from "../testing/in-process.js";
import { scratch, smallScenario } from "../testing/program.js";

const { at, file } = scratch();
const small = file("small.yaml", smallScenario("clients: [{ group: c, from: 4s }]\n", "6s"));
const [log, damaged, cut] = [at("whole.orlog"), at("damaged.orlog"), at("cut.orlog")];
let seq = "";

beforeAll(async () => {
  expect(await inProcess("run", small, "-q", "--out", log)).toMatchObject({ code: 0 });
  const lines = readFileSync(log, "utf8").split(/(?<=\n)/);
  const kept = lines.slice(0, -3).join("");
  file("cut.orlog", kept);
  file("damaged.orlog", kept + lines.slice(-3).join("").replace('"at":', '"at":1'));
  seq = /\d+/.exec(lines[5] ?? "")?.[0] ?? "";
});

const FIRST_LINE = /^[^\n]*cut short/;
const FIRST_FIELD = /^\{\n {2}"cutShort"/;

/** The words of each reader, and where its answer or the file OUT says that the log is cut short. */
const READERS: readonly (readonly [words: string, says: RegExp])[] = [
  ["explain LOG", FIRST_LINE],
  ["explain LOG@1h", FIRST_LINE],
  ["explain LOG@1s", /^Nothing/],
  ["explain LOG#SEQ", FIRST_LINE],
  ["explain LOG host/n-1", FIRST_LINE],
  ["explain LOG host/n-1 --json", FIRST_FIELD],
  ["explain LOG --json", /^\[\s+\{\s+"answer": "The log is cut short/],
  ["diff WHOLE LOG", FIRST_LINE],
  ["diff LOG WHOLE --json", FIRST_FIELD],
  ["report LOG", FIRST_LINE],
  ["report LOG --json", FIRST_FIELD],
  ["report LOG --markdown", FIRST_LINE],
  ["report LOG --html OUT", /<\/h1><p><strong>The log is cut short/],
  ["report LOG --asciicast OUT", /cut short/],
  ["replay LOG", FIRST_LINE],
  ["log LOG --svg OUT", /cut short/],
  ["log LOG --history OUT", /cut short/],
  ["log LOG --tla-trace OUT", /"trace"/],
  ["log LOG --why SEQ", /\w/],
  ["log LOG --stimuli --max-records 1", /\w/],
  ["verify LOG", /records are the same/],
];

describe.each(READERS)("%s", (words, says) => {
  const read = async (path: string) => {
    const out = file("out", "");
    const values: Record<string, string> = { LOG: path, WHOLE: log, OUT: out, SEQ: seq };
    const ended = await inProcess(
      ...words.split(" ").map((word) => word.replace(/[A-Z]{3,}/g, (name) => values[name] ?? "")),
    );
    return { ...ended, answer: readFileSync(out, "utf8") + ended.out };
  };

  test("gives no answer from a damaged log", async () => {
    const err = expect.stringContaining("E_LOG_DAMAGED");
    expect(await read(damaged)).toMatchObject({ code: 2, answer: "", err });
  });

  test("says first that a log is cut short", async () => {
    const { code, err, answer } = await read(cut);
    expect(err).toMatch(/^[^\n]*E_LOG_TRUNCATED/);
    expect(answer).toMatch(says);
    expect(code).toBe(0);
  });
});

describe("an interrupted check has not passed", () => {
  const properties = file("mine.mjs", "export const always = { holds: () => true };");
  const MANY = ["--seeds", "100000", "--workers", "1"];

  test.each([
    ["of a scenario", [small, ...MANY]],
    ["of a suite", [small, "--for", "1h", "--workers", "1"]],
    ["of properties", [small, "--properties", properties, ...MANY]],
  ])("%s", async (_, words) => {
    const text = await startInProcess("check", ...words).end("SIGINT");
    expect(text).toMatchObject({
      code: 130,
      out: expect.stringMatching(/^Could not tell .*\n\ninterrupted after/),
    });
    const json = await startInProcess("check", ...words, "--json").end("SIGTERM");
    expect([json.code, JSON.parse(json.out).interrupted]).toEqual([143, true]);
  });
});

test("check doesn't give an outage the length that it had when the check stopped", () => {
  const path = file(
    "fails.yaml",
    smallScenario(
      `faults: { plan: [{ at: 5s, for: 9s, kind: partition, between: [[n-1], [n-2, n-3]] }, { at: 5s, for: 9s, kind: crash, host: n-2 }] }
expect: [{ quorum: held, during: 4s.. }]
`,
      "8s",
    ),
  );
  const loaded = loadScenario(path);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const run = { scenario: loaded.value, seed: 1 } as const;
  const { first, broken } = judge(run);
  if (first === undefined) throw new Error("the run holds");
  const faults = { plan: drawFaultPlan(run.scenario, 1), faultsDrawn: 2, minimal: false };
  const told = findingOf({ ...run, ...faults, first, broken, units: [] });
  expect(told.sentence).toContain("etcd had no quorum for 3.0 s");
  expect(told.moments.at(-1)?.text).toBe("etcd had no quorum for 3.0 s");
});
