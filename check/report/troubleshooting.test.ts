import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Scenario } from "../../sim/scenario/index.js";
import { scenarioOf } from "../../sim/scenario/testing.js";
import { Tally } from "../search/tally.js";
import type { CheckRow } from "../subjects/row.js";
import { type GapKind, gapKindOf, SECTIONS, TROUBLESHOOTING_PAGE } from "./troubleshooting.js";

const plain = scenarioOf(`orrery: 1
name: any
duration: 1s
hosts: [{ name: h, member: false, os: { version: 1.0.0 } }]`);

/** Only the fields that tell the modes apart are given. */
function rowOf(fields: object, doubts?: Partial<NonNullable<CheckRow["doubts"]>>) {
  return {
    tally: new Tally({ scenario: { ...plain, ...fields } as Scenario }),
    doubts: doubts ? { difference: null, untested: [], ...doubts } : null,
  };
}

const SERVERS = { workload: {} };
const unrepeated = rowOf({});
Object.assign(unrepeated.tally, { firstFailed: { seed: 1 } });

const EXAMPLES: Record<GapKind, ReturnType<typeof rowOf>> = {
  "first-run": rowOf(SERVERS, {}),
  "never-runs": rowOf({}, {}),
  "too-little": rowOf(SERVERS),
  nondeterminism: rowOf(SERVERS, { difference: "two runs differ" }),
  limit: rowOf(SERVERS, { limitedSeed: 1 }),
  crash: rowOf(SERVERS, { limitedSeed: 1, isCrash: true }),
  gate: rowOf(SERVERS, { gatedSeed: 1 }),
  worker: rowOf(SERVERS, { unrepeatedSeed: 1 }),
  "stateful-property": unrepeated,
  trials: rowOf({ workload: { trial: "1" } }),
  "go-tests": rowOf({ programs: [{ module: "store/go.test" }] }),
};

test.each(Object.entries(EXAMPLES))("a gap of the kind %s is recognised", (kind, row) => {
  expect(gapKindOf(row)).toBe(kind);
});

test("each kind of gap has a section of its own in the manual", () => {
  const page = readFileSync(new URL(`../../${TROUBLESHOOTING_PAGE}`, import.meta.url), "utf8");
  const anchors = [...page.matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) =>
    heading.toLowerCase().replaceAll(" ", "-"),
  );
  const sections = Object.values(SECTIONS);
  expect(sections.filter((section) => !anchors.includes(section))).toEqual([]);
  expect(new Set(sections).size).toBe(sections.length);
});
