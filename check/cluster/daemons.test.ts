import { describe, expect, test, vi } from "vitest";
import type { Plugin } from "../../core/checks/cluster/index.js";
import type { DaemonEffect, DaemonFact, DaemonStimulus } from "../../core/host/index.js";
import { defineDaemon } from "../../core/host/index.js";
import type { LogRecord } from "../../core/kernel/index.js";
import { DaemonStates, snapshotOf } from "../../core/view/index.js";
import { createSimulation, runToEnd } from "../../sim/runs/index.js";
import { cluster, linearizable, oneLeader, type Settings, unique } from "./index.js";

const SECOND = 1_000_000;

interface Ping {
  n: number;
  seenBy: string[];
}

/** Sends a numbered ping to each peer once a second, and scribbles on those that it gets. */
const pinger = defineDaemon<
  { host: string; peers: readonly string[]; n: number; got: Map<string, Ping[]> },
  Ping
>({
  program: "ping",
  create: ({ host, peers }) => ({
    host,
    peers,
    n: 0,
    got: new Map(peers.map((peer) => [peer, []])),
  }),
  step(state, stimulus, _now, { effects }) {
    if (stimulus.kind === "message") {
      stimulus.message.seenBy.push(state.host);
      state.got.get(stimulus.from)?.push(stimulus.message);
      return;
    }
    const message = { n: ++state.n, seenBy: [] };
    for (const to of state.peers) effects.push({ kind: "send", to, message });
    effects.push({ kind: "arm-timer", timer: "ping", delay: SECOND });
  },
});

/** Stores each request, and says so when it is on the disk. */
const keeper = defineDaemon<{ value: number | null }, never, number, number>({
  program: "keeper",
  create: ({ stored }) => ({ value: stored ?? null }),
  step(state, stimulus, _now, { facts, effects }) {
    if (stimulus.kind === "request") effects.push({ kind: "store", value: stimulus.request });
    if (stimulus.kind !== "stored") return;
    state.value = stimulus.value;
    facts.push({ kind: "kept", value: stimulus.value });
  },
});

const planned = (plan: Settings[], duration = "10s") =>
  cluster({ etcd: false, duration, faults: { plan } as never });
const failureOf = (check: Promise<unknown>) =>
  check.then(
    () => "passed",
    ({ message }) => String(message),
  );

describe("messages", () => {
  /** What ping-2 has got from ping-1 by 9.5 s. */
  function pings(...plan: Settings[]): Ping[] {
    const simulation = createSimulation({
      scenario: planned(plan).daemon(pinger).scenario,
      seed: 1,
    });
    simulation.advance(9.5 * SECOND);
    const states = simulation.statesOf("ping") as ReturnType<typeof pinger.create>[];
    return states.find(({ host }) => host === "ping-2")?.got.get("ping-1") ?? [];
  }
  const link = { kind: "link", between: [["ping-1"], ["ping-2"]], at: "2500ms", for: "3s" };

  test.each<[string, Settings[], number[]]>([
    ["all arrive without faults, even that of the start", [], [1, 2, 3, 4, 5, 6, 7, 8, 9]],
    ["are lost in a partition", [{ ...link, kind: "partition" }], [1, 2, 6, 7, 8, 9]],
    [
      "are lost on a bad link, although it carries TCP",
      [{ ...link, loss: "100%" }],
      [1, 2, 6, 7, 8, 9],
    ],
    ["arrive twice", [{ ...link, for: "1s", duplicate: "100%" }], [1, 2, 3, 3, 4, 5, 6, 7, 8, 9]],
    ["overtake each other", [{ ...link, for: "1s", delay: "1500ms" }], [1, 2, 4, 3, 5, 6, 7, 8, 9]],
    [
      "wait for a paused host",
      [{ kind: "pause", host: "ping-2", at: "2500ms", for: "3s" }],
      [1, 2, 3, 4, 5, 6, 7, 8, 9],
    ],
    [
      "reach the next process",
      [{ kind: "kill-process", unit: "ping.service", host: "ping-2", at: "2500ms", for: "3s" }],
      [6, 7, 8, 9],
    ],
  ])("%s", (_, plan, numbers) => {
    const got = pings(...plan);
    expect(got.map(({ n }) => n)).toEqual(numbers);
    // Nobody else has had these objects.
    expect(got.map(({ seenBy }) => seenBy)).toEqual(numbers.map(() => ["ping-2"]));
  });

  test("the peers of a plugin's daemon are the hosts that have its unit", async () => {
    const text = String(planned([]).daemon(pinger, { copies: 2 }).daemon(keeper, { copies: 1 }));
    const plugin: Plugin = { daemons: [pinger, keeper] };
    await cluster({ scenario: text, plugins: [plugin] })
      .always("two peers", (now) =>
        now.states(pinger).every(({ peers }) => `${peers}` === "ping-1,ping-2"),
      )
      .eventually(
        "both were heard",
        (now) => now.states(pinger)[1]?.got.get("ping-1")?.length === 9,
      )
      .check({ seeds: 1 });
  });
});

describe("a store", () => {
  const requests = [2, 4].map((n) => ({ at: `${n}s`, to: "keeper-1", request: n }));

  function valueAfter(plan: Settings[], seed = 1) {
    const { scenario } = planned(plan).daemon(keeper, { copies: 1, requests });
    const simulation = createSimulation({ scenario, seed });
    simulation.advance(10 * SECOND);
    return (simulation.statesOf("keeper")[0] as { value: number | null }).value;
  }
  const crash = { kind: "crash", host: "keeper-1", for: "1s" };

  test.each<[string, Settings, number | null]>([
    ["survives a power loss after its stimulus", { ...crash, at: "4100ms" }, 4],
    ["is lost in a power loss before it", { ...crash, at: "4000100us" }, 2],
    [
      "may have reached the disk all the same",
      { ...crash, at: "4000100us", lose_unsynced: "0%" },
      4,
    ],
    ["is lost with the disk", { ...crash, at: "5s", lose_disk: true }, null],
    [
      "is lost if the power fails during its sync",
      { kind: "crash-at-sync", host: "keeper-1", at: "1s", for: "5s", sync: 2 },
      2,
    ],
    [
      "is safe from that fault after its end",
      { kind: "crash-at-sync", host: "keeper-1", at: "1s", for: "2s", sync: 2 },
      4,
    ],
  ])("%s", (_, fault, value) => expect(valueAfter([fault])).toBe(value));

  test("that a kill interrupts is lost in some seeds, and kept in others", () => {
    const kill = {
      kind: "kill-process",
      unit: "keeper.service",
      host: "keeper-1",
      at: "4000100us",
      for: "1s",
    };
    const values = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => valueAfter([kill], seed));
    expect(new Set(values)).toEqual(new Set([2, 4]));
  });

  test("a request waits until its copy runs again", () => {
    expect(valueAfter([{ ...crash, at: "3s", for: "3s" }])).toBe(4);
  });

  test("the default faults find a reply before the sync, and the failure tells of the lost value", async () => {
    const hasty = defineDaemon<{ value: number | null }, never, number, number>({
      ...keeper,
      step(state, stimulus, _now, { facts, effects }) {
        if (stimulus.kind !== "request") return;
        state.value = stimulus.request;
        effects.push({ kind: "store", value: state.value });
        facts.push({ kind: "kept", value: state.value });
      },
    });
    const check = (daemon: typeof keeper) =>
      cluster({ etcd: false })
        .daemon(daemon, { copies: 1, requests })
        .eventually("it has what it has confirmed", (now) => {
          const last = now.said<number>("kept").at(-1)?.value;
          return last === undefined || now.states(daemon)[0]?.value !== null;
        })
        .check({ seeds: 40 });
    expect(await failureOf(check(hasty))).toMatch(
      /keeper-1 said kept (\d).*keeper-1 lost \1, which was not yet on its disk/s,
    );
    expect(await failureOf(check(keeper))).toBe("passed");
  });
});

describe("a property", () => {
  test("sees a state that lasts only from one message to the next, and the failure tells the step", async () => {
    const check = planned([])
      .daemon(pinger)
      .never("one has heard only a part", (now) =>
        now
          .states(pinger)
          .some(({ got }) => new Set([...got.values()].map(({ length }) => length)).size > 1),
      )
      .check({ seeds: 1 });
    const message = await failureOf(check);
    expect(message).toMatch(
      /ping-\d got \{ n: 1, seenBy: \[\] \} from ping-\d; got\["ping-\d"\] = \[\{ n: 1,/,
    );
    expect(message).toMatch(/^ {2}ping-3: \{ host: "ping-3", /m);
  });

  test.each(["pause", "crash"])("does not see a copy during a %s", (kind) =>
    planned([{ kind, host: "ping-2", at: "3s", for: "2s" }])
      .daemon(pinger)
      .always(
        "two copies",
        (now) => now.seconds <= 3 || now.seconds >= 5 || now.states(pinger).length === 2,
      )
      .eventually("three copies", (now) => now.states(pinger).length === 3)
      .check({ seeds: 1 }),
  );

  test("that asks for a daemon which the cluster lacks is a mistake", async () => {
    const check = planned([])
      .daemon(pinger)
      .always("nothing", (now) => now.states(keeper).length <= 1)
      .check();
    expect(await failureOf(check)).toBe(
      '"nothing": now.states needs a daemon of this cluster, which has ping; found keeper',
    );
  });

  test("that has never seen a state has tested nothing", async () => {
    const check = planned([], "900ms")
      .daemon(pinger)
      .always("few", (now) => now.states(pinger).length <= 1)
      .check({ seeds: 2 });
    expect(await failureOf(check)).toMatch(/^Could not tell: .*"few" .*found no states\(ping\)/s);
  });

  test.each([
    [unique("leads"), "twice"],
    [oneLeader("leads"), "boaster-1 and boaster-2 led at the same time"],
  ])("may be ready-made, and then reads the daemon's facts (%#)", async (holds, sentence) => {
    const boaster = defineDaemon({
      program: "boaster",
      create: () => null,
      step: (_state, _stimulus, _now, { facts }) => void facts.push({ kind: "leads", value: true }),
    });
    expect(
      await failureOf(planned([]).daemon(boaster).always("one", holds).check({ seeds: 1 })),
    ).toMatch(sentence);
  });
});

test("a log has each state, and numbers its records as a run that skips the steps", () => {
  const origin = { scenario: cluster({ etcd: false }).daemon(pinger).scenario, seed: 3 };
  const recordsOf = (skipsDaemonSteps: boolean) => {
    const records: LogRecord[] = [];
    runToEnd(origin, { skipsDaemonSteps, record: (record) => void records.push(record) });
    return records;
  };
  const whole = recordsOf(false);
  // Only a log has words for the step that a fault has met.
  const textOf = (records: LogRecord[]) =>
    JSON.stringify(records, (key, value) => (key === "after" ? "" : value));
  expect(textOf(whole.filter(({ kind }) => kind !== "host.daemon-stepped"))).toBe(
    textOf(recordsOf(true)),
  );

  const states = new DaemonStates();
  for (const record of JSON.parse(JSON.stringify(whole))) states.append(record);
  const simulation = createSimulation(origin);
  simulation.advance(origin.scenario.duration);
  const logged = states.all.toSorted((one, other) => one.host.localeCompare(other.host));
  expect(logged.map(({ state }) => state)).toEqual(snapshotOf(simulation.statesOf("ping")));
});

test.each<[unknown, string]>([
  [
    { kind: "send", to: "d-9", message: 1 },
    'the effect send has to: "d-9", expected one of the hosts d-1',
  ],
  [{ kind: "send", to: "d-1" }, "message is undefined, expected a finite number"],
  [{ kind: "send", to: "d-1", message: { votes: new Set() } }, "message.votes is a Set, expected"],
  [{ kind: "send", to: "d-1", message: [{ at: Number.NaN }] }, "message.0.at is NaN, expected"],
  [
    { kind: "send", to: "d-1", message: "é".repeat(32_000) },
    "a message has 64002 bytes as JSON, expected at most 64000",
  ],
  [{ kind: "store", value: new Map() }, "the stored value is a Map, expected"],
])("the effect %# fails the check, and says why", async (effect, reason) => {
  const daemon = defineDaemon({
    program: "d",
    create: () => null,
    step: (_state, _stimulus, _now, { effects }) => void effects.push(effect as DaemonEffect),
  });
  expect(
    await failureOf(planned([], "2s").daemon(daemon, { copies: 1 }).check({ seeds: 1 })),
  ).toContain(reason);
});

test("fractions are plain data in requests, stores, facts, states and logs", async () => {
  const requests = [{ at: "2s", to: "keeper-1", request: 0.1 }];
  const subject = planned([]).daemon(keeper, { copies: 1, requests });
  await subject
    .eventually("kept", (now) => now.states(keeper)[0]?.value === 0.1)
    .eventually("said", (now) => now.said("kept")[0]?.value === 0.1)
    .check({ seeds: 1 });
  expect(runToEnd({ scenario: subject.scenario, seed: 1 }).verdict).toBe("held");
});

test.each([false, undefined] as const)("a daemon can send to another one (etcd: %s)", (etcd) => {
  const echo = defineDaemon<null, Ping>({
    program: "echo",
    create: () => null,
    step(_state, stimulus, _now, { effects }) {
      if (stimulus.kind === "message")
        effects.push({ kind: "send", to: stimulus.from, message: stimulus.message });
    },
  });
  const caller: typeof pinger = {
    ...pinger,
    create: (process) => pinger.create({ ...process, peers: ["echo-1"] }),
  };
  return cluster({ ...(etcd === false && { etcd }), duration: "5s", faults: "none" })
    .daemon(echo, { copies: 1 })
    .daemon(caller, { copies: 1 })
    .eventually("echoed", (now) => now.states(caller)[0]?.got.get("echo-1")?.at(-1)?.n === 4)
    .check({ seeds: 1 });
});

test("a step that returns its new state fails the check, because it would stand still", async () => {
  const daemon = defineDaemon({
    program: "d",
    create: () => ({ n: 0 }),
    step: (state) => ({ n: state.n + 1 }),
  });
  expect(await failureOf(planned([], "2s").daemon(daemon).check({ seeds: 1 }))).toContain(
    "must change the state that it gets",
  );
});

test("with etcd, each copy has a proxy", async () => {
  const writer = defineDaemon({
    program: "writer",
    create: () => ({ isDone: false }),
    step(state, stimulus, _now, { effects }) {
      if (stimulus.kind === "etcd-reply" && stimulus.reply.ok) state.isDone = true;
      else if (stimulus.kind !== "timer")
        effects.push({ kind: "arm-timer", timer: "try", delay: SECOND });
      else
        effects.push({
          kind: "etcd-call",
          id: 1,
          request: { op: "put", key: "/a", value: "b" },
          timeout: SECOND,
        });
    },
  });
  await cluster()
    .daemon(writer, { copies: 2 })
    .eventually(
      "both wrote",
      (now) => now.states(writer).filter(({ isDone }) => isDone).length === 2,
    )
    .check({ seeds: 2 });
});

test("a passed check of a daemon without stores warns of nothing", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const subject = cluster({ etcd: false })
    .daemon(pinger)
    .always("three at most", (now) => now.states(pinger).length <= 3);
  await subject.check({ seeds: 8 });
  expect(warn.mock.calls).toEqual([]);
  warn.mockRestore();
});

test.each<[() => unknown, string]>([
  [
    () => cluster().daemon({ program: "a" } as never),
    "daemon(a): expected what defineDaemon returns",
  ],
  [() => cluster().daemon(pinger, { copies: 0 }), "daemon(ping): copies is 0"],
  // @ts-expect-error a misspelled option
  [() => cluster().daemon(pinger, { copys: 2 }), "there is no option copys"],
  [
    () =>
      cluster().daemon(keeper, { requests: [{ at: "1s", to: "keeper-4", request: 1 }] }).scenario,
    "daemon(keeper), requests[0]: found",
  ],
  [() => cluster().daemon(pinger).daemon(pinger).scenario, "ping"],
])("a wrong call says what is wrong (%#)", (call, message) => expect(call).toThrow(message));

test("the types know a daemon's messages, and only the stimuli that it can get", () => {
  const old = (stimulus: DaemonStimulus, facts: DaemonFact[]) => {
    if (stimulus.kind === "start" || stimulus.kind === "timer" || stimulus.kind === "signal")
      return;
    facts.push({ kind: "replied", ok: stimulus.reply.ok });
  };
  const typed = defineDaemon<null, Ping>({
    program: "typed",
    create: () => null,
    step(_state, _stimulus, _now, { effects }) {
      // @ts-expect-error a wrong message
      effects.push({ kind: "send", to: "a", message: { n: "1", seenBy: [] } });
      // @ts-expect-error it has declared no stored value
      effects.push({ kind: "store", value: 1 });
    },
  });
  const call = () =>
    // @ts-expect-error a wrong request
    cluster().daemon(keeper, { requests: [{ at: "1s", to: "keeper-1", request: "1" }] });
  expect([old, typed.step, call]).toHaveLength(3);
});

describe("the minimal image of daemons without etcd", () => {
  const polite = defineDaemon({
    program: "polite",
    catches: ["SIGTERM"],
    create: ({ boot }) => ({ boot }),
    step(_state, stimulus, _now, { facts, effects }) {
      if (stimulus.kind !== "signal") return;
      facts.push({ kind: "bye" });
      effects.push({ kind: "exit", code: 0 });
    },
  });
  const subject = planned([]).daemon(polite, { copies: 1 });

  test("has only the daemon's unit, and stops it in order at a reboot", () =>
    subject
      .at("3s", "reboot polite-1")
      .eventually("it said goodbye", (now) => now.said("bye").length === 1)
      .eventually("it is back", (now) => now.states(polite)[0]?.boot === 2)
      .eventually("it is alone", (now) => `${now.running("*")}` === "polite-1")
      .check({ seeds: 1 }));

  test("takes no user data", () => {
    const text = String(subject).replace(
      '"only_unit"',
      '"cloud_config":"#cloud-config\\n","only_unit"',
    );
    expect(() => cluster(text).scenario).toThrow("only_unit beside user data");
  });
});

test("a property that has read states still sees the hosts of the present", () =>
  planned([{ kind: "crash", host: "ping-2", at: "3s", for: "2s" }])
    .daemon(pinger)
    .always("both agree", (now) => now.states(pinger).length === now.running("ping.service").length)
    .sometimes("one is down", (now) => now.seconds > 3 && !now.host("ping-2").up)
    .check({ seeds: 1 }));

test("the failure of an impure daemon names that, and shows no other run in its place", async () => {
  let calls = 0;
  const impure = defineDaemon<{ n: number }>({
    program: "impure",
    create: () => ({ n: 0 }),
    step(state) {
      state.n = ++calls;
    },
  });
  const error = await planned([])
    .daemon(impure, { copies: 1 })
    .always("it stays 0", (now) => now.states(impure).every(({ n }) => n === 0))
    .check({ seeds: 1 })
    .catch(String);
  expect(error).toContain("The daemon impure is not deterministic");
  expect(error).toContain("at 0:00:01.000 on impure-1");
  expect(error).not.toContain("What happened before");
});

test("a daemon whose copies share a variable does not pass", async () => {
  let last = 0;
  const tickets = defineDaemon<null>({
    program: "tickets",
    create: () => null,
    step: (_state, _stimulus, _now, { facts }) =>
      void facts.push({ kind: "issued", value: ++last }),
  });
  const check = planned([])
    .daemon(tickets)
    .always(
      "unique",
      (now) =>
        new Set(now.said("issued").map(({ value }) => value)).size === now.said("issued").length,
    )
    .check({ seeds: 1 });
  await expect(check).rejects.toThrow("The daemon tickets is not deterministic");
});

test("a daemon that keeps time from passing is named, and does not hang the check", async () => {
  const busy = defineDaemon<null>({
    program: "busy",
    create: () => null,
    step: (_state, _stimulus, _now, { effects }) =>
      void effects.push({ kind: "arm-timer", timer: "again", delay: 0 }),
  });
  await expect(planned([]).daemon(busy).check({ seeds: 1 })).rejects.toThrow(
    /^a storm: the daemons took 100000 steps within .*seed 1/s,
  );
});

test.each([
  [Infinity, /^fragile stayed down on fragile-1; from 0:00:0\S+ it exited with an error at each/],
  [5, /^passed$/],
])("a copy that fails at %d starts after a power loss gives %s", async (failures, result) => {
  const fragile = defineDaemon<{ starts: number; boot: number }, never, number>({
    program: "fragile",
    create: ({ stored = 0, boot }) => ({ starts: stored + 1, boot }),
    step({ starts, boot }, stimulus, _now, { effects }) {
      if (stimulus.kind === "start") effects.push({ kind: "store", value: starts });
      else if (boot > 1 && starts <= 1 + failures) effects.push({ kind: "exit", code: 1 });
    },
  });
  const check = planned([{ kind: "crash", host: "fragile-1", at: "2s", for: "1s" }], "30s")
    .daemon(fragile, { copies: 1 })
    .eventually("all have started", (now) => now.states(fragile).every(({ starts }) => starts > 0))
    .check({ seeds: 1 });
  expect(await failureOf(check)).toMatch(result);
});

test("the faults of a failure are shrunk to one, told in words, and repeated by the printed call", async () => {
  const subject = cluster({ etcd: false })
    .daemon(pinger)
    .always("no ping comes twice", (now) =>
      now.states(pinger).every(({ got }) => {
        const [last, before] = got.get("ping-1")?.toReversed() ?? [];
        return last === undefined || last.n < 5 || last.n !== before?.n;
      }),
    );
  const message = await failureOf(subject.check());
  expect(message).toMatch(/^Faults \(1 of the seed's \d+ is needed\)/m);
  expect(message).toContain("from ping-1 again (a duplicate)");
  const [, seed, faults = ""] = /check\(\{ seed: (\d+), faults: "(.*)" \}\)/.exec(message) ?? [];
  const again = await failureOf(subject.check({ seed: Number(seed), faults }));
  expect(again.split("\n", 1)).toEqual(message.split("\n", 1));
});

test("the default faults cut the power of all copies at once", async () => {
  const check = cluster({ etcd: false })
    .daemon(keeper, { copies: 8 })
    .always("one is up", (now) => now.seconds <= 1 || now.hosts.some(({ up }) => up))
    .check({ seeds: 200 });
  expect(await failureOf(check)).toMatch(/^"one is up" was false/);
});

test.each([false, undefined] as const)(
  "a storm that needs a fault fails its seed (etcd: %s)",
  async (etcd) => {
    const echoer = defineDaemon<{ peers: readonly string[]; boot: number }, null>({
      program: "echoer",
      create: ({ peers, boot }) => ({ peers, boot }),
      step({ peers, boot }, _stimulus, _now, { effects }) {
        for (const to of boot > 1 ? [...peers, ...peers] : [])
          effects.push({ kind: "send", to, message: null });
      },
    });
    const plan = [{ kind: "crash", host: "echoer-1", at: "2s", for: "1s" }];
    const { scenario } = cluster({
      ...(etcd === false && { etcd }),
      faults: { plan } as never,
    }).daemon(echoer, { copies: 1 });
    const { violations, events } = runToEnd({ scenario, seed: 1 }, undefined, false);
    expect(violations.map(({ invariant }) => invariant)).toEqual(["no-event-storm"]);
    expect(events).toBeLessThan(250_000);
  },
);

describe("linearizable", () => {
  /** Reads at 1 s, 3 s, …, and writes in between. `answer` gives the result of each operation, if it has one. */
  const checkStore = (answer: (n: number) => object | null) =>
    failureOf(
      planned([])
        .daemon(
          defineDaemon({
            program: "store",
            create: () => ({ n: 0 }),
            step(state, _stimulus, _now, { facts, effects }) {
              const id = ++state.n;
              const result = answer(id);
              facts.push({ kind: "call", id, op: id % 2 === 1 ? "read" : "write", value: 7 });
              if (result !== null) facts.push({ kind: "return", id, ...result });
              effects.push({ kind: "arm-timer", timer: "next", delay: SECOND });
            },
          }),
          { copies: 1 },
        )
        .always("in order", linearizable())
        .check({ seeds: 2 }),
    );

  test("is judged at the end, and fails at the time of the first wrong result", async () => {
    expect(await checkStore((n) => ({ value: n === 1 || n >= 5 ? null : 7 }))).toMatch(
      /read returned null.*"in order" was false at 0:00:05\.000/s,
    );
  });

  test("has no verdict if no write ever returns", async () => {
    expect(await checkStore((n) => (n === 1 ? { value: null } : null))).toMatch(
      /^Could not tell: "in order" saw no write return in any run, and at most 1 of a run's 10 /,
    );
  });
});
