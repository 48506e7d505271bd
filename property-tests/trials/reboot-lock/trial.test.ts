import { expect, test, vi } from "vitest";
import { type LocksmithEffect, locksmithd } from "../../../core/update/index.js";
import { tryLocksmith } from "./trial.js";

const SEEDS = Array.from({ length: 100 }, (_, seed) => seed);

test("locksmithd follows its rules in all trials", () => {
  expect(SEEDS.flatMap((seed) => tryLocksmith(seed) ?? [])).toEqual([]);
});

test("a trial notices a locksmithd that ignores the users who are logged in", () => {
  const { create } = locksmithd;
  vi.spyOn(locksmithd, "create").mockImplementation((config) =>
    create({ ...config, loginDelay: false }),
  );
  expect(SEEDS.flatMap((seed) => tryLocksmith(seed) ?? [])).not.toEqual([]);
  vi.restoreAllMocks();
});

test("a trial notices a locksmithd with two operations on the lock at once", () => {
  const { step } = locksmithd;
  vi.spyOn(locksmithd, "step").mockImplementation((state, stimulus, now, out) => {
    const effects: LocksmithEffect[] = [];
    step(state, stimulus, now, { facts: out.facts, effects });
    const calls = effects.filter(({ kind }) => kind === "etcd-call");
    for (const effect of [...effects, ...calls]) out.effects.push(effect);
  });
  expect(SEEDS.map(tryLocksmith).join()).toMatch(/two operations on the lock at once/);
  vi.restoreAllMocks();
});
