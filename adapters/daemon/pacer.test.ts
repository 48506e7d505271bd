import { expect, test } from "vitest";
import { Pacer, PROBES_MAX, WAITING_BYTES_MAX } from "./pacer.js";

const LARGE = "x".repeat(60_000);

/** A pacer with a burst of large messages, and a clock that moves from timer to timer. */
function withBurst(count: number) {
  const timers = new Set<() => void>();
  const after = (_: number, due: () => void) => {
    timers.add(due);
    return () => void timers.delete(due);
  };
  const wire = { messages: [] as number[], probes: 0, mark: 0 };
  const pacer = new Pacer({ now: () => 0, after }, (json, mark) => {
    if (json === undefined) wire.probes++;
    else wire.messages.push(Number.parseInt(json, 10));
    wire.mark = mark ?? wire.mark;
  });
  for (let i = 0; i < count; i++) pacer.send(`${i}${LARGE}`);
  const tick = (times: number): void => {
    for (let i = 0; i < times; i++)
      for (const due of [...timers]) {
        timers.delete(due);
        due();
      }
  };
  return { pacer, wire, tick, timers };
}

test("each receipt lets one window of messages go, in their order", () => {
  const { pacer, wire, timers } = withBurst(5);
  expect(wire.messages).toEqual([0]);
  pacer.confirm({ mark: wire.mark, window: 300_000 });
  expect(wire.messages).toEqual([0, 1, 2, 3]);
  pacer.confirm({ mark: wire.mark, window: 0 });
  expect([wire.messages, timers.size]).toEqual([[0, 1, 2, 3, 4], 0]);
});

test("a receipt for an earlier process lets nothing go", () => {
  const { pacer, wire } = withBurst(5);
  pacer.confirm({ mark: 10_000_000, window: 300_000 });
  expect(wire.messages).toEqual([0]);
});

test("a slow receiver is probed, and gets no more messages for as long as it sends receipts", () => {
  const { pacer, wire, tick } = withBurst(5);
  tick(PROBES_MAX - 1);
  expect(wire).toMatchObject({ messages: [0], probes: PROBES_MAX - 1 });
  pacer.confirm({ mark: wire.mark, window: 0 });
  tick(PROBES_MAX - 1);
  expect(wire.messages).toEqual([0, 1]);
});

test("a silent host gets all messages at once, until its next receipt", async () => {
  const { pacer, wire, tick } = withBurst(3);
  const idle = pacer.idle();
  tick(PROBES_MAX);
  await idle;
  pacer.send(`3${LARGE}`);
  expect(wire.messages).toEqual([0, 1, 2, 3]);
  pacer.confirm({ mark: wire.mark, window: 0 });
  for (const i of [4, 5]) pacer.send(`${i}${LARGE}`);
  expect(wire.messages).toEqual([0, 1, 2, 3, 4]);
});

test("a full queue refuses messages, until some have left", () => {
  const { pacer, wire } = withBurst(1 + Math.ceil(WAITING_BYTES_MAX / LARGE.length));
  expect(pacer.send("1")).toBe(false);
  pacer.confirm({ mark: wire.mark, window: 0 });
  expect(pacer.send("1")).toBe(true);
});
