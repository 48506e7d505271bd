import { Subject } from "rxjs";
import { expect, onTestFinished, test, vi } from "vitest";
import { repeated } from "./background.js";

/** Each attempt takes 10 ms. Those with the given numbers fail. */
function start(failing: readonly number[]) {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const beganMs: number[] = [];
  const signals: AbortSignal[] = [];
  const wakes = new Subject<void>();
  const work = async (closed: AbortSignal): Promise<void> => {
    const attempt = beganMs.push(Date.now());
    signals.push(closed);
    await new Promise((resolve) => setTimeout(resolve, 10));
    if (failing.includes(attempt)) throw new Error(`attempt ${attempt}`);
  };
  const task = repeated({ intervalMs: 300, retryMs: 100 }, work, wakes);
  return { task, beganMs, signals, wakes };
}

test("the delay after a failure doubles up to the interval, and starts over after a success", async () => {
  const { task, beganMs } = start([1, 2, 3, 5]);
  await vi.advanceTimersByTimeAsync(400);
  expect(task.problem).toBe("attempt 3");
  await vi.advanceTimersByTimeAsync(700);
  expect([beganMs, task.problem]).toEqual([[0, 110, 320, 630, 940, 1_050], null]);
});

test("a wake starts an attempt at once, or after the running one, but doesn't shorten a retry", async () => {
  const { beganMs, wakes } = start([3]);
  for (const ms of [5, 45, 20]) {
    await vi.advanceTimersByTimeAsync(ms);
    wakes.next();
  }
  await vi.advanceTimersByTimeAsync(95);
  expect(beganMs).toEqual([0, 10, 50, 160]);
});

test("closing aborts the attempt, and its failure is no problem", async () => {
  const { task, beganMs, signals } = start([1]);
  task.close();
  await vi.advanceTimersByTimeAsync(1_000);
  expect([beganMs, signals[0]?.aborted, task.problem]).toEqual([[0], true, null]);
});
