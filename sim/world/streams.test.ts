import { expect, test } from "vitest";
import { createGenerator, MILLISECOND, SECOND } from "../../core/kernel/index.js";
import { Network } from "./network.js";
import { Streams } from "./streams.js";

/** Two nodes, of which the first sends a numbered packet to the second every 10 ms. */
function bench(lossPpm: number, kind: "peer" | "call") {
  const model = { latencyMin: 200, latencyMax: 600, lossPpm, duplicatePpm: 0, bandwidth: null };
  const network = new Network(2, () => model, createGenerator(1, "network"));
  const tasks: { at: number; task: () => void }[] = [];
  const arrived: { number: number; at: number }[] = [];
  const lost: number[] = [];
  let now = 0;
  const schedule = (at: number, task: () => void) => {
    tasks.splice(tasks.findLastIndex((other) => other.at <= at) + 1, 0, { at, task });
  };
  const numberOf = (packet: object) =>
    ("call" in packet ? packet.call : "from" in packet && packet.from) as number;
  const streams = new Streams(
    {
      network,
      now: () => now,
      schedule,
      arrive: (_from, _to, packet, delay) =>
        arrived.push({ number: numberOf(packet), at: now + delay }),
      lose: (_from, _to, packet) => lost.push(numberOf(packet)),
      report: () => {},
    },
    createGenerator(1, "tcp"),
    300 * SECOND,
  );
  const run = (count: number) => {
    for (let n = 0; n < count; n++) {
      const packet =
        kind === "peer"
          ? ({ kind, from: n, message: { type: "link-heartbeat" } } as const)
          : ({ kind: "etcd-cancel", call: n } as const);
      schedule(n * 10 * MILLISECOND, () => streams.send(0, 1, packet, 100, -1));
    }
    for (let next = tasks.shift(); next !== undefined; next = tasks.shift()) {
      now = next.at;
      next.task();
    }
  };
  return { network, schedule, run, arrived, lost };
}

const upTo = (count: number) => [...Array(count).keys()];

test("a lossy link delivers every packet once and in order, some of them late", () => {
  const { run, arrived } = bench(300_000, "peer");
  run(500);
  expect(arrived.toSorted((a, b) => a.at - b.at).map(({ number }) => number)).toEqual(upTo(500));
  expect(arrived.some(({ number, at }) => at - number * 10 * MILLISECOND > 200 * MILLISECOND)).toBe(
    true,
  );
});

test("a busy stream repairs a rare loss with its next packet", () => {
  const { run, arrived } = bench(10_000, "peer");
  run(500);
  const delays = arrived.map(({ number, at }) => at - number * 10 * MILLISECOND);
  expect(Math.max(...delays)).toBeGreaterThan(10 * MILLISECOND);
  expect(Math.max(...delays)).toBeLessThan(50 * MILLISECOND);
});

test("calls survive a short cut, and are lost in a long one", () => {
  for (const [seconds, lostCount] of [
    [2, 0],
    [8, 100],
  ] as const) {
    const { network, schedule, run, arrived, lost } = bench(0, "call");
    network.cut(0, 1, 1);
    schedule(seconds * SECOND, () => network.cut(0, 1, -1));
    run(100);
    expect([lost.length, arrived.length]).toEqual([lostCount, 100 - lostCount]);
  }
});
