import { describe, expect, test } from "vitest";
import { type DaemonEffect, defineDaemon } from "../../core/host/index.js";
import type { LogRecord } from "../../core/kernel/index.js";
import { factSentence, HostNames } from "../../core/view/index.js";
import { DaemonWorld } from "../../sim/daemons/index.js";
import { writeFaultPlan } from "../../sim/faults/index.js";
import { createSimulation, runHeader, simulateHosts } from "../../sim/runs/index.js";
import { DEEDS, type FaultPlan, faultPlan, parseFaultPlan } from "../../sim/scenario/index.js";
import { type Cluster, cluster, type Settings } from "./index.js";

const SECOND = 1_000_000;

type Effects = DaemonEffect<never, number>[];

/** Each copy stores a count, tells it to all once it is on the disk, and answers the counts of others. */
const counter = defineDaemon<
  { peers: readonly string[]; count: number; heard: number },
  { kind: "count" | "seen"; count: number },
  number
>({
  program: "counter",
  create: ({ peers, stored = 0 }) => ({ peers, count: stored, heard: 0 }),
  step(state, stimulus, _now, { effects }) {
    if (stimulus.kind === "stored") {
      const message = { kind: "count", count: stimulus.value } as const;
      for (const to of state.peers) effects.push({ kind: "send", to, message });
    } else if (stimulus.kind === "message") {
      const { from: to, message } = stimulus;
      state.heard += message.count;
      // A duplicate must not show this.
      message.count = -1;
      if (message.kind === "count")
        effects.push({ kind: "send", to, message: { kind: "seen", count: state.count } });
    } else {
      effects.push({ kind: "store", value: ++state.count });
      effects.push({ kind: "arm-timer", timer: "count", delay: SECOND });
    }
  },
});

const { scenario } = cluster({ etcd: false, duration: "20s" }).daemon(counter);

function execute(seed: number, plan?: FaultPlan) {
  const records: LogRecord[] = [];
  const origin = { scenario, seed, ...(plan && { plan }) };
  const world = createSimulation(origin, { record: (record) => void records.push(record) });
  if (!(world instanceof DaemonWorld)) throw new Error("expected the world of daemons");
  world.advance(scenario.duration);
  world.finish();
  return { records, faults: world.faults.begun };
}

describe("a nemesis", () => {
  const seeds = Array.from({ length: 200 }, (_, i) => i + 1);
  const executed = seeds.map((seed) => ({ seed, ...execute(seed) }));

  test("leaves a plan whose text repeats each record of the run", () => {
    for (const { seed, records, faults } of executed.slice(0, 60)) {
      const plan = parseFaultPlan(writeFaultPlan(scenario, faultPlan(faults)), "plan", scenario);
      if (!plan.ok) throw new Error(JSON.stringify(plan.diagnostics));
      expect(execute(seed, plan.value).records).toEqual(records);
    }
  });

  test("uses each deed and each blind fault, and ends them all in time", () => {
    const faults = executed.flatMap((each) => each.faults);
    const kinds = faults.map((fault) =>
      fault.kind === "at-step" ? fault.does : `blind ${fault.kind}`,
    );
    const blind = [
      "partition",
      "link",
      "crash",
      "kill-process",
      "pause",
      "clock-step",
      "slow-disk",
      "crash-at-sync",
    ];
    expect(new Set(kinds)).toEqual(new Set([...DEEDS, ...blind.map((kind) => `blind ${kind}`)]));
    expect(Math.max(...faults.map(({ at, duration }) => at + duration))).toBe(10 * SECOND);
  });

  test("has words for each fault, and marks duplicates, which are untouched", () => {
    const names = HostNames.of(runHeader({ scenario, seed: 1 }));
    const records = executed.flatMap((each) => each.records);
    const text = records.map((record) => factSentence(record, names)).join("\n");
    expect(text).not.toMatch(/the fault \S+ began|count: -1/);
    expect(text).toMatch(
      /got \{ kind: "count", count: \d+ \} from counter-\d again \(a duplicate\)/,
    );
    expect(text).toMatch(
      /^after (counter-\d) reached its timer "count" and began a store, the disk of \1 stalled until a power loss$/m,
    );
  });
});

describe("hosts without an OS agree with whole hosts", () => {
  /** Says what it gets, and does what its requests list. */
  const puppet = defineDaemon<null, never, number, Effects>({
    program: "puppet",
    catches: ["SIGTERM"],
    create: () => null,
    step(_state, stimulus, _now, { facts, effects }) {
      facts.push({ kind: stimulus.kind, value: stimulus });
      if (stimulus.kind === "request") for (const effect of stimulus.request) effects.push(effect);
      if (stimulus.kind === "signal") effects.push({ kind: "exit", code: 0 });
    },
  });
  const starts: unknown[] = [];
  const watched: typeof puppet = {
    ...puppet,
    create({ seed: _, ...process }) {
      starts.push(process);
      return null;
    },
  };
  const kill = { kind: "kill-process", unit: "puppet*", host: "puppet-1", at: "3s", for: "1s" };
  const timer = (name: string, seconds: number) => ({
    kind: "arm-timer",
    timer: name,
    delay: seconds * SECOND,
  });

  function expectAgreement(own: Cluster): void {
    const [bare, whole] = [createSimulation, simulateHosts].map((create) => {
      const facts: unknown[] = [];
      const run = create(
        { scenario: own.scenario, seed: 1 },
        {
          record: ({ kind, data }) =>
            void (/^host\.(?!daemon-stepped)/.test(kind) && facts.push([kind, data])),
        },
      );
      run.advance(9 * SECOND);
      return { isBare: run instanceof DaemonWorld, facts, starts: starts.splice(0) };
    });
    expect(bare).toEqual({ ...whole, isBare: true });
  }

  test.each<[string, ...string[]]>([
    ["reboot puppet-1"],
    ["power-off puppet-1", "power-on puppet-1"],
    ["power-off puppet-1", "reboot puppet-1", "start puppet.service on puppet-1"],
    ["terminate puppet-1", "power-on puppet-1"],
    ["restart puppet.service on puppet-1"],
    ["start puppet.service on puppet-1", "mark here"],
    ["stop puppet.service on puppet-1", "start puppet.service on puppet-1"],
    ["stop puppet.service on puppet-1", "reboot puppet-1"],
  ])("on the actions %s, %s", (...actions) => {
    const request: Effects = [{ kind: "store", value: 1 }];
    const requests = [{ at: "2s", to: "puppet-1", request }];
    let own = cluster({ etcd: false, duration: "9s", faults: "none" }).daemon(watched, {
      copies: 1,
      requests,
    });
    for (const [i, action] of actions.entries()) own = own.at(`${3 + i}s`, action);
    expectAgreement(own);
  });

  test.each<[string, object[], Settings[], ("always" | "on-failure" | "no")?]>([
    [
      "timers",
      [
        timer("a", 1),
        timer("b", 2),
        timer("a", 3),
        timer("c", 4),
        timer("c", 1),
        timer("d", 1),
        { kind: "cancel-timer", timer: "d" },
      ],
      [],
    ],
    [
      "a pause",
      [timer("a", 1), timer("b", 4)],
      [{ kind: "pause", host: "puppet-1", at: "2500ms", for: "2s" }],
    ],
    ["a kill", [{ kind: "store", value: 1 }, timer("a", 4)], [kill]],
    ["a kill without restarts", [], [kill], "no"],
    ["an error", [{ kind: "exit", code: 1 }], [], "on-failure"],
    ["a clean exit", [{ kind: "exit", code: 0 }], [], "on-failure"],
    ["a reboot", [{ kind: "reboot", reason: "it wants to" }], []],
    ["a call to etcd", [{ kind: "etcd-call", id: 1, request: { op: "get", key: "/a" } }], []],
  ])("on %s", (_, request, plan, restart = "always") => {
    const options = {
      copies: 1,
      restart,
      args: ["a b", '$HOME "100%"'],
      environment: { A: "x=$y %h" },
      requests: [{ at: "2s", to: "puppet-1", request: request as Effects }],
    };
    const own = cluster({ etcd: false, duration: "9s", faults: { plan } as never }).daemon(
      watched,
      options,
    );
    expectAgreement(own);
  });
});

test.each([
  ["reboot counter-1", true],
  ["restart other.service on counter-1", false],
])("with the action %s, faults are aimed at messages: %s", (action, isAimed) => {
  const text = String(cluster({ etcd: false }).daemon(counter).at("3s", action));
  expect([text.includes("nemesis"), text.includes("crash-at-sync")]).toEqual([true, !isAimed]);
});

test("a partition of the timeline lasts until it is healed", () => {
  const { scenario } = cluster({ etcd: false, faults: "none" })
    .daemon(counter)
    .at("3s", "partition counter-1")
    .at("5s", "heal");
  const world = createSimulation({ scenario, seed: 1 }) as DaemonWorld;
  const cuts = [2, 4, 6].map((seconds) => {
    world.advance(seconds * SECOND);
    return [world.network.isCut(0, 1), world.network.isCut(1, 2)];
  });
  expect(cuts).toEqual([
    [false, false],
    [true, false],
    [false, false],
  ]);
});

test("a state that stops being plain data late in a run is found", async () => {
  const late = defineDaemon<{ count: number }>({
    program: "late",
    create: () => ({ count: 0 }),
    step(state, _stimulus, _now, { effects }) {
      state.count = state.count < 100 ? state.count + 1 : Number.NaN;
      effects.push({ kind: "arm-timer", timer: "count", delay: SECOND / 10 });
    },
  });
  const check = cluster({ etcd: false, faults: "none" }).daemon(late).check({ seeds: 1 });
  await expect(check).rejects.toThrow("state.count is NaN");
});

test("a state that is no plain data after a single step is found, because a real process would end there", async () => {
  const brief = defineDaemon<{ count: number; rate: number }>({
    program: "brief",
    create: () => ({ count: 0, rate: 0 }),
    step(state, _stimulus, _now, { effects }) {
      state.rate = ++state.count === 40 ? Number.NaN : 0.5;
      effects.push({ kind: "arm-timer", timer: "count", delay: SECOND });
    },
  });
  const check = cluster({ etcd: false, faults: "none" }).daemon(brief, { copies: 1 });
  await expect(check.check({ seeds: 61 })).rejects.toThrow("state.rate is NaN");
});
