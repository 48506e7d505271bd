import { setImmediate } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { inOrder, type Job } from "./in-order.js";

test("steps come in the order of their jobs, and no more jobs run than there are lanes", async () => {
  const delays = fc.array(fc.array(fc.nat(4), { maxLength: 3 }), { maxLength: 6 });
  const property = fc.property(delays, fc.integer({ min: 1, max: 4 }), async (all, lanes) => {
    let [running, most] = [0, 0];
    const jobs = all.map(
      (own, job): Job<string> =>
        async function* () {
          most = Math.max(most, ++running);
          for (const [step, delay] of own.entries()) {
            for (let i = 0; i < delay; i++) await setImmediate();
            yield `${job}.${step}`;
          }
          running--;
        },
    );
    const seen: string[] = [];
    for await (const step of inOrder(jobs, () => lanes)) seen.push(step);
    expect(seen).toEqual(all.flatMap((own, job) => own.map((_, step) => `${job}.${step}`)));
    expect(most).toBeLessThanOrEqual(lanes);
  });
  await fc.assert(property);
});

test("a reader that leaves aborts the jobs, and they begin no further work", async () => {
  const work: string[] = [];
  const signals: (AbortSignal | undefined)[] = [];
  const job: Job<number> = async function* (signal) {
    signals.push(signal);
    for (const step of [1, 2]) yield work.push(`step ${step}`);
  };
  for await (const _ of inOrder([job, job, job], () => 2)) break;
  await setImmediate();
  await setImmediate();
  expect(work).toEqual(["step 1", "step 1"]);
  expect(signals.map((signal) => signal?.aborted)).toEqual([true, true]);
});

test("the error of a job comes after the steps before it", async () => {
  const slow: Job<string> = async function* () {
    yield await setImmediate("first");
  };
  const failing: Job<string> = async function* () {
    yield await Promise.reject(new Error("second"));
  };
  const steps = inOrder([slow, failing], () => 2);
  expect((await steps.next()).value).toBe("first");
  await expect(steps.next()).rejects.toThrow("second");
});
