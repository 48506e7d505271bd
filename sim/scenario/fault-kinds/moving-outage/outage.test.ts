import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createGenerator, nextBelow, SECOND } from "../../../../core/kernel/index.js";
import { runs } from "../../../../core/kernel/testing/sample.js";
import type { Activity, MadeFault, Stage } from "../../stage.js";
import { type ServerEvent, ServerEvents } from "./events.js";
import { MovingOutage } from "./outage.js";

type Made = MadeFault & { at: number; until: number };
const LENGTH = 120 * SECOND;

/** A world whose servers do what the test says. */
function stage() {
  const tasks: { at: number; task: () => void }[] = [];
  const onActivity = new Set<(activity: Activity) => void>();
  const onFact = new Set<(host: string, kind: string, data: unknown) => void>();
  const add = <T>(all: Set<T>, one: T) => all.add(one) && (() => void all.delete(one));
  const made: Made[] = [];
  const moves: number[] = [];
  const world = {
    at: 0,
    name: (node: number) => `host-${node}`,
    schedule: (at: number, task: () => void) => tasks.push({ at, task }),
    listen: (listener: never) => add(onFact, listener),
    activity: { listen: (listener: never) => add(onActivity, listener) },
    record: () => moves.push(world.at),
    makeFault(fault: MadeFault) {
      const one = { ...fault, at: world.at, until: Infinity };
      made.push(one);
      return () => {
        one.until = Math.min(one.until, world.at);
      };
    },
  };
  return {
    world: world as unknown as Stage,
    made,
    moves,
    send(node: number, to: number, bytes = 10) {
      for (const each of onActivity) each({ kind: "message", node, unit: "a.service", to, bytes });
    },
    damage(node: number) {
      for (const each of onActivity) each({ kind: "damage", node, unit: "a.service" });
    },
    confirm(node: number) {
      for (const each of onFact) each("client", "program.confirmed", { server: `host-${node}` });
    },
    advance(until: number) {
      for (;;) {
        const [next] = tasks.sort((a, b) => a.at - b.at);
        if (next === undefined || next.at > until) break;
        world.at = next.at;
        tasks.shift()?.task();
      }
      world.at = until;
    },
  };
}

/** Runs an outage among servers that send and confirm at random, with pauses of up to `pauseMax`. */
function outageAmong(size: number, draw: number, pauseMax: number, more = {}) {
  const all = stage();
  const hosts = Array.from({ length: size }, (_, i) => i);
  const settings = { id: 0, at: 0, duration: LENGTH, hosts, draw, skip: 0, moves: 0 };
  const outage = new MovingOutage({ ...settings, keepsRunning: false, ...more }, all.world);
  const random = createGenerator(draw, "servers");
  for (let at = 1; at < LENGTH; at += 1 + nextBelow(random, pauseMax)) {
    all.advance(at);
    const node = nextBelow(random, size);
    all.send(node, (node + 1) % size);
    if (nextBelow(random, 4) === 0) all.confirm(node);
  }
  all.advance(LENGTH);
  outage.end();
  all.advance(2 * LENGTH);
  return all;
}

const outages = fc.tuple(
  fc.integer({ min: 2, max: 7 }),
  fc.nat(9999),
  fc.constantFrom(SECOND / 2, 4 * SECOND, 40 * SECOND),
);
const forAll = (holds: (given: [number, number, number]) => void) =>
  fc.assert(fc.property(outages, holds), { numRuns: runs(300) });

test("each fault that an outage makes lasts for a time, and ends with the outage at the latest", async () => {
  await forAll((given) => {
    const { made } = outageAmong(...given);
    expect(made.length).toBeGreaterThan(0);
    for (const { at, until } of made) expect([until > at, until <= LENGTH]).toEqual([true, true]);
  });
});

test("no link is cut for more than 20 s, also if two victims take turns", async () => {
  await forAll((given) => {
    const cuts = outageAmong(...given).made.filter((each) => each.kind === "partition");
    const latest = new Map<string, { since: number; until: number }>();
    for (const { from, to, at, until } of cuts)
      for (const link of from.flatMap((a) => to.map((b) => [a, b].sort().join()))) {
        const before = latest.get(link);
        const since = before?.until === at ? before.since : at;
        latest.set(link, { since, until });
        expect(until - since).toBeLessThanOrEqual(20 * SECOND);
      }
  });
});

test("among five servers, the victims are two", () => {
  const sizes = [1, 3, 4, 5, 6].flatMap((draw) =>
    outageAmong(5, draw, SECOND).made.flatMap((each) =>
      each.kind === "partition" && each.from.length + each.to.length === 5
        ? Math.min(each.from.length, each.to.length)
        : [],
    ),
  );
  expect(new Set(sizes)).toEqual(new Set([2]));
});

test("an outage that keeps the servers running ends no process", async () => {
  await forAll((given) => {
    const kinds = outageAmong(...given, { keepsRunning: true }).made.map(({ kind }) => kind);
    expect(kinds.filter((kind) => /crash|kill|stop/.test(kind))).toEqual([]);
  });
});

test("after a damaged file, each of the next moves cuts off a minority of the other servers", async () => {
  const given = fc.tuple(fc.integer({ min: 3, max: 7 }), fc.nat(9999));
  const holds = ([size, draw]: [number, number]) => {
    const { world, made, send, confirm, damage, advance } = stage();
    const hosts = Array.from({ length: size }, (_, i) => i);
    const settings = { id: 0, at: 0, duration: LENGTH, hosts, draw, skip: 0, moves: size };
    new MovingOutage({ ...settings, keepsRunning: false }, world);
    damage(0);
    for (let at = 1; at < 10 * SECOND; at += SECOND / 50) {
      advance(at);
      // The damaged server is the busiest, so an ordinary move would take it.
      for (const to of hosts.slice(1)) send(0, to);
      confirm(0);
    }
    const outages = made.filter(({ kind }) => kind !== "slow-disk" && kind !== "reset-connections");
    const victims = outages.map((each) => (each.kind === "partition" ? each.from : []));
    expect(victims.map(({ length }) => length)).toEqual(hosts.map(() => (size - 1) >> 1));
    expect(victims.flat()).not.toContain(0);
    expect(new Set(victims.map(([first]) => first)).size).toBeGreaterThan(1);
  };
  await fc.assert(fc.property(given, holds), { numRuns: runs(100) });
});

test("a limit of moves keeps those moves, and ends the outage in place of the next", () => {
  const whole = outageAmong(3, 7, SECOND);
  const short = outageAmong(3, 7, SECOND, { moves: 4 });
  expect(short.moves).toEqual(whole.moves.slice(0, 4));
  expect(Math.max(...short.made.map(({ until }) => until))).toBeCloseTo(whole.moves[4] ?? 0, -4);
});

test("a message that answers another has the next leg, and the busiest server has sent most", () => {
  const { world, send, advance } = stage();
  const seen: ServerEvent[] = [];
  const events = new ServerEvents(world, {
    servers: [0, 1, 2],
    syncDelay: 0,
    isVictim: (node) => node === 2,
    report: (event) => seen.push(event),
  });
  const messages = [
    [0, 0, 1], // a heartbeat
    [1, 1, 0],
    [250, 1, 0], // an election
    [253, 0, 1],
    [254, 1, 2], // to the victim
    [254, 1, 3], // to the client
    [254, 1, 0],
  ] as const;
  for (const [ms, from, to] of messages) {
    advance(ms * 1000);
    send(from, to);
  }
  expect(seen.map((event) => event.kind === "message" && event.leg)).toEqual([1, 2, 1, 2, 3]);
  expect(events.busiestOf([0, 1])).toBe(1);
});
