import { expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import type { Scenario } from "../../scenario/index.js";
import { after, type Fact } from "../testing/facts.js";
import { Audits } from "./audits.js";
import { groupSentence } from "./failed-requests.js";
import { GATES_PASS, ROLLOUT_IS_DONE, Rollouts, UntestedGates } from "./rollouts.js";

/** The judge after these facts, in a rollout that begins at 10 s. */
function judged(limits: object, ...facts: readonly Fact[]): Rollouts {
  const scenario = { rehearsal: limits, workload: {} } as Scenario;
  const all: Fact[] = [confirmed(10), [10, "", "rollout.started"], ...facts];
  return after(new Rollouts(scenario, 1, after(new Audits(false), all)), all);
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

const halted = (outcome: string): Fact => [
  11,
  "",
  "rollout.ended",
  { outcome, host: "a", done: 1, hosts: 3, detail: "unwell" },
];
const audited = (outcome: string): Fact => [50, "client", "program.audited", { outcome }];
const OUTAGE = expect.stringMatching(/^writes fail for at most 5/);

test.each<[string, Fact[], string | undefined]>([
  ["an outage as long as the limit passes", [ended(11), confirmed(15)], undefined],
  ["a longer outage fails", [confirmed(15.1), confirmed(16)], OUTAGE],
  ["an outage goes before its failed requests", [failed(11), confirmed(16)], OUTAGE],
  ["a loss goes before an outage", [confirmed(16), audited("lost")], undefined],
  ["a halt goes before a loss", [halted("halted"), audited("lost")], ROLLOUT_IS_DONE],
  ["a halt after a fault passes", [[10, "", "fault.begin"], halted("halted")], undefined],
  [
    "a gate that never passes goes before a halt",
    [[10, "a", "gate.never-passed", { isFinal: true }], halted("refused")],
    GATES_PASS,
  ],
  ["a gate that is only slow passes", [[10, "a", "gate.never-passed"]], undefined],
  [
    "the wait for a slow gate is no outage",
    [[20, "a", "gate.never-passed"], [30, "", "rollout.started"], confirmed(31)],
    undefined,
  ],
  [
    "a success 10 s after the end closes the outage",
    [ended(10), confirmed(15), confirmed(20), audited("kept")],
    undefined,
  ],
  [
    "an earlier last success leaves it open",
    [ended(10), confirmed(15), confirmed(19), audited("kept")],
    OUTAGE,
  ],
])("%s", (_, facts, name) => {
  const judge = judged({ outageMax: 5 * SECOND, failuresMax: 0 }, ...facts);
  expect(judge.brokenAt(0, true)?.name).toEqual(name);
  expect(judge.brokenAt(0, false)).toBeNull();
});

test.each([
  ["done", 1, undefined],
  ["halted", 0, "the rollout halted after 1 of 3 hosts (a: unwell)"],
  ["refused", 0, "the rollout did not begin (a: unwell)"],
])("a rollout that is %s is counted and told as such", (outcome, done, detail) => {
  const judge = judged({}, halted(outcome));
  expect(judge.tested.rollouts).toMatchObject({ done, halted: 1 - done });
  expect(judge.brokenAt(0, true)?.detail).toBe(detail);
});

test.each(["unavailable", "unserved"])("a service that ends %s has an open outage", (outcome) => {
  expect(
    judged({}, ended(10), confirmed(20), audited(outcome)).tested.rollouts?.outage,
  ).toMatchObject({ time: 30 * SECOND, isOpen: true });
});

test("a pause before the rollout is no outage", () => {
  expect(
    after(new Rollouts({} as Scenario, 1, null), [confirmed(1), confirmed(9), audited("kept")])
      .tested.rollouts?.outage,
  ).toBeNull();
});

test("an outage belongs to the reboots during it, or else to the last one before it", () => {
  const reboot = (host: string, from: number): Fact[] => [
    [from, host, "host.rebooting"],
    [from + 1, host, "host.up"],
  ];
  const hostsWith = (...during: Fact[]) =>
    judged(
      {},
      ...reboot("a", 10),
      ...reboot("b", 11),
      confirmed(12),
      ...during,
      confirmed(20),
      ...reboot("e", 20),
    ).tested.rollouts?.outage?.hosts;
  expect(hostsWith()).toEqual(["b"]);
  expect(hostsWith(...reboot("c", 13), ...reboot("d", 15))).toEqual(["c", "d"]);
});

test("the longest stop and the kills count only during a reboot", () => {
  const killed = { reason: "killed" };
  const { tested } = judged(
    {},
    [11, "a", "host.rebooting"],
    [14, "a", "program.ended"],
    [15, "a", "host.up"],
    [16, "b", "host.rebooting"],
    [17, "b", "program.ended", killed],
    [30, "a", "program.ended", killed],
  );
  expect(tested.rollouts).toMatchObject({
    stop: { time: 3 * SECOND, hosts: ["a"] },
    killed: [{ time: SECOND, hosts: ["b"] }],
  });
});

test("a gate that could not be simulated is named once", () => {
  const testedWith = (...gates: string[]) =>
    after(
      new UntestedGates(),
      gates.map((untested) => [0, "a", "gate.answered", { untested }]),
    ).tested;
  expect([testedWith(""), testedWith("curl", "curl")]).toEqual([{}, { untestedGates: ["curl"] }]);
});

const PROCFILE = { hosts: ["a", "b", "db"], dependencies: ["db"] };
const deployments = (...replicas: number[]) => ({
  pods: { workloads: replicas.map((count) => ({ kind: "Deployment", pods: Array(count) })) },
});

test.each([
  ["two servers", { procfile: PROCFILE }, "a", [], true],
  ["one port", { procfile: PROCFILE, workload: { ports: [1] } }, "a", [], false],
  ["their database", { procfile: PROCFILE }, "db", [], false],
  ["a fault", { procfile: PROCFILE }, "a", [[11, "a", "fault.begin"]], false],
  ["a wider limit", { procfile: PROCFILE, rehearsal: { outageMax: 9 * SECOND } }, "a", [], false],
  ["replicas", deployments(2, 3), "a", [], true],
  ["replicas beside a single pod", deployments(2, 1), "a", [], false],
])("by default only copies fail by an outage of 6 s: %s", (_, more, host, faults, fails) => {
  const scenario = { rehearsal: {}, workload: { ports: [1, 2] }, ...more } as never;
  const facts = [
    [10, "", "rollout.started"],
    confirmed(11),
    ...faults,
    [12, host, "host.rebooting"],
    ...[17, 20].map(confirmed),
    ended(20),
    ...[25, 30].map(confirmed),
  ] as Fact[];
  const detail = after(new Rollouts(scenario, 1, null), facts).brokenAt(30 * SECOND, true)?.detail;
  expect(detail).toEqual(fails ? expect.stringMatching(/6.0 s.*--require outage=6s$/) : undefined);
});
