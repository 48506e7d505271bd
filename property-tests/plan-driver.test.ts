import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Parsed, SECOND } from "../core/kernel/index.js";
import type { Inventory } from "../core/operate/capacity/index.js";
import { type DriverState, rolloutDriver } from "../core/operate/rollout/index.js";
import { FakeHosts } from "../core/operate/rollout/testing/hosts.js";
import { waveOf } from "../core/operate/rollout/testing/wave.js";
import { forecastRollout, planRollout } from "../sim/plan/index.js";
import { PlanRunner } from "../sim/plan/plan-runner.js";
import { parseDriverPolicy, parsePolicyFile } from "../sim/scenario/index.js";

/** `ORRERY_PLAN_CASES=5000` runs so many cases. `ORRERY_TEST_SEED` chooses others. */
const CASES = Number(process.env.ORRERY_PLAN_CASES ?? 0);

interface Host {
  readonly version: string;
  readonly isMember: boolean;
}

const nameOf = (index: number): string => `h${index + 1}`;

function valueIn<T>(parsed: Parsed<T>): T {
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return parsed.value;
}

const settingOf = (hosts: readonly Host[]) => ({
  hosts: hosts.map((_, index) => ({ name: nameOf(index), groups: [] })),
  start: 0,
});

/** A plan with the times of the scripted hosts. */
function planOf(hosts: readonly Host[], text: string) {
  const inventory: Inventory = {
    resources: [],
    pods: [],
    budgets: [],
    leftOut: [],
    hosts: hosts.map((host, index) => ({
      ...host,
      name: nameOf(index),
      group: "",
      zone: null,
      rack: null,
      isOpen: true,
      labels: {},
      taints: [],
      capacity: null,
    })),
  };
  const policy = valueIn(parsePolicyFile(text, "p.yaml", { ...settingOf(hosts), isDriven: true }));
  const exactly = (seconds: number) => ({ low: seconds * SECOND, high: seconds * SECOND });
  const times = { download: exactly(0), install: exactly(10), reboot: exactly(22) };
  return planRollout({ inventory, policy, version: "2", start: 0, staged: false, times });
}

/** The wave in which the controller updates each host; null if it doesn't. */
function drive(hosts: readonly Host[], text: string, seed: number): (number | null)[] {
  const world = new FakeHosts(hosts.length);
  const members = world.hosts.filter((_, index) => hosts[index]?.isMember);
  world.voters = members.length;
  world.hosts.forEach((host, index) => {
    host.versions.A = hosts[index]?.version ?? "";
    host.bootedAt = -1e12;
    host.role = members.includes(host) ? "follower" : null;
    if (host === members[seed % members.length]) host.role = "leader";
  });
  const states: DriverState[] = [];
  world.machine = {
    ...rolloutDriver,
    step(state, ...rest) {
      states[0] = state;
      rolloutDriver.step(state, ...rest);
    },
  };
  world.start(valueIn(parseDriverPolicy(text, "p.yaml", settingOf(hosts))).policy).finish();
  return states.flatMap((state) =>
    state.hosts.map((host) => (host.note?.phase === "confirmed" ? waveOf(state, host) : null)),
  );
}

const minutes = (max: number) => fc.integer({ min: 1, max }).map((count) => `${count}m`);
const share = fc.constantFrom("1%", "25%", "50%", "75%", "100%");

function policies(names: string[]): fc.Arbitrary<object> {
  const some = <Shape extends object>(shape: { [K in keyof Shape]: fc.Arbitrary<Shape[K]> }) =>
    fc.record(shape, { requiredKeys: [] });
  const wave = fc.record(
    {
      at: fc.oneof(fc.constant("0h"), minutes(10)),
      share,
      hosts: fc.subarray(names, { minLength: 1 }),
    },
    { requiredKeys: ["at", "share"] },
  );
  const waves = fc
    .tuple(fc.array(wave, { maxLength: 3 }), fc.constantFrom(true, true, false))
    .map(([first, isWhole]) => (isWhole ? [...first, { at: "10m", share: "100%" }] : first));
  const group = fc
    .subarray(names, { minLength: 2 })
    .chain((hosts) => fc.record({ hosts: fc.constant(hosts), min: fc.nat(hosts.length - 1) }));
  const reboot = some({
    max_reboots: fc.oneof(fc.integer({ min: 1, max: 5 }), share),
    quorum_gate: fc.boolean(),
    groups: fc.dictionary(fc.constantFrom("a", "b"), group),
    wait: fc.constantFrom("5s", "40s"),
  });
  const window = fc.constantFrom({}, {}, { window_start: "00:05", window_length: "10h" });
  const pace = some({
    soak: minutes(3),
    throttle: fc.record({ over: minutes(10), from: share }),
    max_updates_per_period: fc.integer({ min: 1, max: 4 }),
    period: minutes(3),
  });
  return fc
    .tuple(waves, pace, reboot, window)
    .map(([waves, pace, reboot, window]) => ({ waves, ...pace, reboot: { ...reboot, ...window } }));
}

const cases = fc
  .array(
    fc.record({
      version: fc.constantFrom("1", "1", "1", "1", "1", "2", "3"),
      isMember: fc.boolean(),
    }),
    { minLength: 2, maxLength: 10 },
  )
  .chain((hosts) =>
    fc.tuple(fc.constant(hosts), policies(hosts.map((_, index) => nameOf(index))), fc.nat(9)),
  );

test("the planner and the controller update the same hosts in each wave", {
  timeout: 3_600_000,
}, async () => {
  await fc.assert(
    fc.property(cases, ([hosts, policy, seed]) => {
      const text = JSON.stringify(policy);
      const { up, waves } = new PlanRunner(planOf(hosts, text).plan).run(seed);
      const planned = hosts.map((_, host) => (Number.isFinite(up[host]) ? waves?.get(host) : null));
      expect(planned).toEqual(drive(hosts, text, seed));
    }),
    CASES > 0 ? { numRuns: CASES } : { numRuns: 40, seed: 1 },
  );
});

const fleet = (count: number, members: number): Host[] =>
  Array.from({ length: count }, (_, index) => ({ version: "1", isMember: index < members }));

function forecast(hosts: readonly Host[], text: string) {
  const options = { policy: "p", futures: 4, seed: 1, foundAfter: 300 * SECOND, failures: null };
  return forecastRollout(planOf(hosts, text), { ...options, limits: [] }, 1);
}

test("a plan for the driver has its soak, and keeps the quorum", async () => {
  const answer = await forecast(fleet(3, 3), "soak: 10m\nreboot: { max_reboots: 3 }");
  expect(answer.all.middle).toBe((600 + 3 * 32) * SECOND);
  expect([answer.bad.running.high, answer.quorum?.lostPpm]).toEqual([1, 0]);
  expect(answer.waits[0]?.wait).toBe("soak");
});

test.each([
  [2, "", /quorum_gate/],
  [0, "waves: [{ at: 0h, share: 50% }]", /waves end/],
  [0, "fails: { rollback: 100% }", /halt rule/],
  [0, "fails: { no_boot: 100% }", /doesn't answer/],
  [0, "fails: { rollback: 100% }\nsoak: 1m\nhalt: { failures: 9 }", /worked on no host/],
])(
  "a plan for the driver says why hosts never begin: %i members, %s",
  async (members, text, why) => {
    const { never, verdict } = await forecast(fleet(4, members), text);
    expect([verdict, never.at(-1)?.why]).toEqual(["incomplete", expect.stringMatching(why)]);
  },
);
