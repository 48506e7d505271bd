import { expect, test, vi } from "vitest";
import { notices } from "../../../core/selfcheck/trials/testing/notices.js";
import { type LocksmithEffect, locksmithd } from "../../../core/update/index.js";
import { tryLocksmith } from "./trial.js";

const SEEDS = 100;

test("a trial notices a locksmithd that ignores the users who are logged in", () => {
  const { create } = locksmithd;
  vi.spyOn(locksmithd, "create").mockImplementation((config) =>
    create({ ...config, loginDelay: false }),
  );
  expect(notices(tryLocksmith, SEEDS)).toBe(true);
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
  expect(notices(tryLocksmith, SEEDS, /two operations on the lock at once/)).toBe(true);
  vi.restoreAllMocks();
});
