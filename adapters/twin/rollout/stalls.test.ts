import { expect, test } from "vitest";
import { HOUR, MINUTE } from "../../../core/kernel/index.js";
import type { RolloutFact } from "../../../core/operate/rollout/index.js";
import { Stalls, type Wait } from "./stalls.js";

const DRAIN: Wait = { kind: "rollout.waiting", host: "a", reason: "drain", detail: "db", delay: 0 };
const HOST = { host: "a", version: "2", slot: "B", took: null };
const STEER = { kind: "rollout.steered", version: "2", author: "ann" } as const;

test.each<[string, Record<number, RolloutFact>, Record<number, Wait[]>]>([
  [
    "once, even if its reason changes",
    { 1: { ...DRAIN, detail: "web" }, 20: DRAIN },
    { 30: [DRAIN] },
  ],
  [
    "again after progress",
    { 1: DRAIN, 40: { kind: "rollout.updated", ...HOST } },
    { 30: [DRAIN], 70: [] },
  ],
  ["only after a soak", { 0: { ...DRAIN, reason: "soak", delay: 2 * HOUR } }, { 150: [] }],
  ["only after healthy.for", { 0: { kind: "rollout.booted", ...HOST } }, { 90: [] }],
  [
    "only after a pause",
    { 1: { ...STEER, action: "pause" }, 100: { ...STEER, action: "resume" } },
    { 130: [] },
  ],
])("a stall is reported %s", (_, factsByMinute, expected) => {
  const stalls = new Stalls(0, HOUR);
  const reported: Record<number, readonly Wait[]> = {};
  for (let minute = 0; minute < 200; minute++) {
    const fact = factsByMinute[minute];
    if (fact !== undefined) stalls.saw(fact, minute * MINUTE);
    const waits = stalls.take(minute * MINUTE);
    if (waits !== null) reported[minute] = waits;
  }
  expect(reported).toEqual(expected);
});
