import { expect, test, vi } from "vitest";
import { type FleetEffect, fleetd } from "../../../../models/fleet/index.js";
import { notices } from "../testing/notices.js";
import { tryFleet } from "./fleet.js";

test("a trial notices an agent that loads a new file without stopping the old process", () => {
  const bug = { "fleet-old-process-stays": true } as const;
  expect(notices((seed) => tryFleet(seed, bug), 15)).toBe(true);
});

test("a trial excuses an engine that has read the reports just before a copy was reported", () => {
  expect(tryFleet(713125229)).toBeNull();
});

test("a trial notices a machine without etcd that stops its units too late", () => {
  const { step } = fleetd;
  vi.spyOn(fleetd, "step").mockImplementation((state, stimulus, now, out) => {
    const effects: FleetEffect[] = [];
    step(state, stimulus, now, { facts: out.facts, effects });
    for (const effect of effects) {
      const isFence = effect.kind === "arm-timer" && effect.timer.includes("fence");
      out.effects.push(isFence ? { ...effect, delay: effect.delay + 50_000 } : effect);
    }
  });
  expect(notices(tryFleet, 6, /µs before its presence expires/)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices an engine that takes a failed read for an empty directory", () => {
  const { step } = fleetd;
  const reads = new Set<string>();
  const missing = { errorCode: 100, message: "Key not found", cause: "", index: 0 };
  vi.spyOn(fleetd, "step").mockImplementation((state, stimulus, now, out) => {
    const nameOf = (call: number) => `${state.config.machineId} ${call}`;
    const effects: FleetEffect[] = [];
    const isLost =
      stimulus.kind === "etcd-reply" &&
      reads.delete(nameOf(stimulus.id)) &&
      "unreachable" in stimulus.reply;
    const told = isLost
      ? { ...stimulus, reply: { ok: false, status: 404, ...missing } as const }
      : stimulus;
    step(state, told, now, { facts: out.facts, effects });
    for (const effect of effects) {
      if (effect.kind === "etcd-call" && /\/states\/?$/.test(effect.request.key))
        reads.add(nameOf(effect.id));
      out.effects.push(effect);
    }
  });
  expect(notices(tryFleet, 60, /although it could not read/)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices a machine without etcd that never stops its units", () => {
  const { step } = fleetd;
  vi.spyOn(fleetd, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind !== "timer" || !stimulus.timer.includes("fence"))
      step(state, stimulus, now, out);
  });
  expect(notices(tryFleet, 15, /whose presence has expired/)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial accepts a heartbeat of fleet 1.0 that arrives after the removal that was sent later", () => {
  expect(tryFleet(104428626)).toBeNull();
});
