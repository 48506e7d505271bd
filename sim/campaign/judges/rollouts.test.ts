import { expect, test } from "vitest";
import { type LogRecord, SECOND } from "../../../core/kernel/index.js";
import type { Scenario } from "../../scenario/index.js";
import { groupSentence } from "./failed-requests.js";
import { Rollouts } from "./rollouts.js";

type Fact = readonly [seconds: number, host: string, kind: string, data?: object];

/** The judge after these facts, in a rollout that begins at 10 s. */
function judged(limits: object, ...facts: readonly Fact[]): Rollouts {
  const scenario = { rehearsal: limits, workload: {}, programRules: 3 } as Scenario;
  const judge = new Rollouts(scenario, 1, null);
  const all: Fact[] = [confirmed(10), [10, "", "rollout.started"], ...facts];
  for (const [seq, [seconds, host, kind, data = {}]] of all.entries())
    judge.record({ seq, at: seconds * SECOND, host, kind, data } as LogRecord);
  return judge;
}

const confirmed = (seconds: number): Fact => [seconds, "client", "program.confirmed"];
const reboots = (seconds: number, host: string): Fact => [
  seconds,
  host,
  "rollout.step",
  { step: "reboot" },
];
const ended = (seconds: number): Fact => [seconds, "", "rollout.ended", { outcome: "done" }];

function failed(seconds: number, sent = seconds, more = {}): Fact {
  const data = { turn: sent, sent: sent * SECOND, got: '"502"', ...more };
  return [seconds, "client", "program.unserved", data];
}

const sentencesOf = ({ tested }: Rollouts) =>
  tested.rollouts?.requests?.worst.groups.map(groupSentence);

test("an outage that never ends is the longest one", () => {
  const judge = judged({ outageMax: 5 * SECOND }, confirmed(11), ended(20), [
    150,
    "client",
    "program.audited",
  ]);
  expect(judge.tested.rollouts?.outage).toMatchObject({ time: 139 * SECOND, isOpen: true });
  expect(judge.brokenAt(150 * SECOND, true)?.detail).toMatch(/^writes failed for at least /);
});

test("the time of the audit is no outage", () => {
  const writes = [15, 20, 25, 30].map(confirmed);
  const judge = judged({}, ended(15), ...writes, [50, "client", "program.audited"]);
  expect(judge.tested.rollouts?.outage).toEqual({ time: 5 * SECOND, hosts: [], seed: 1 });
});

test("a slow request belongs to the step that cut it off, and a timeout to the step in which it was sent", () => {
  const judge = judged(
    {},
    failed(11),
    [12, "a", "rollout.node", { step: "cordoned" }],
    reboots(15, "a"),
    [20, "a", "rollout.updated"],
    reboots(21, "b"),
    failed(22, 19),
    failed(22, 19.5),
    failed(23, 18, { isTimeout: true, got: '"no reply"' }),
  );
  expect(sentencesOf(judge)).toEqual([
    'rebooting b failed 2 requests, which got "502"',
    '1 request failed before the rollout stopped anything, which got "502"',
    'draining a failed 1 request, which got "no reply"',
  ]);
});

test("requests that fail during a fault form their own group, and the limit is on all", () => {
  const facts: Fact[] = [
    reboots(12, "a"),
    reboots(12, "b"),
    failed(13),
    [14, "", "fault.begin", { id: 1, fault: { kind: "crash" } }],
    failed(15),
  ];
  expect(sentencesOf(judged({}, ...facts))?.[1]).toMatch(
    /^rebooting a and b failed 1 request.*fault crash/,
  );
  expect(judged({ failuresMax: 2 }, ...facts).brokenAt(0, true)).toBeNull();
  expect(judged({ failuresMax: 1 }, ...facts).brokenAt(0, true)?.name).toBe(
    "at most 1 request fails",
  );
});
