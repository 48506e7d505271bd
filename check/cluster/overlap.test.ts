import { setImmediate } from "node:timers/promises";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { Overlap, type RunTask, type RunVerdict, THIS_THREAD } from "../../sim/runs/index.js";
import { type Cluster, cluster, unique } from "./index.js";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const sample = (name: string): URL => new URL(`./testing/${name}.mjs`, import.meta.url);

const jobs = (): Cluster =>
  cluster({ etcd: false })
    .program("queue.service", sample("queue"), { copies: 1 })
    .program("worker.service", sample("worker"), { copies: 2 });

function tasksOf(tested: Cluster, seeds: number): RunTask[] {
  const subject = tested.subject();
  return Array.from({ length: seeds }, (_, i) => ({
    ...subject,
    seed: i + 1,
    plan: null,
    ends: "failure",
  }));
}

const overlap = new Overlap(2);
beforeAll(() => vi.waitUntil(() => overlap.widen(Infinity) === 2, { timeout: 100_000 }));
afterAll(() => overlap[Symbol.dispose]());

async function inPairs(tasks: readonly RunTask[]): Promise<RunVerdict[]> {
  const verdicts: RunVerdict[] = [];
  for (let i = 0; i < tasks.length; i += 2)
    verdicts.push(...(await Promise.all(tasks.slice(i, i + 2).map((task) => overlap.run(task)))));
  return verdicts;
}

async function inTurn(tasks: readonly RunTask[]): Promise<RunVerdict[]> {
  const verdicts: RunVerdict[] = [];
  for (const task of tasks) verdicts.push(await THIS_THREAD.run(task));
  return verdicts;
}

test("tests that overlap get the verdicts that they get alone", async () => {
  let [open, most] = [0, 0];
  const tested = jobs()
    .always("once", unique("finished"))
    .during(async (world) => {
      most = Math.max(most, ++open);
      await world.sleep("1s");
      await world.call("worker-1", "addJob", { id: 7 });
      await world.until((now) => now.said("started").length > 0);
      world.kill("worker-1");
      await world.until((now) => now.said("finished").length > 0);
      open--;
    });
  const tasks = tasksOf(tested, 8);
  const alone = await inTurn(tasks);
  expect(alone.every(({ crash, script = [] }) => crash === null && script.length > 1)).toBe(true);
  expect(most).toBe(1);
  // A run gives way only while its thread is still working, so whether two overlap depends on the machine.
  for (let round = 0; round < 50 && most < 2; round++) expect(await inPairs(tasks)).toEqual(alone);
  expect(most).toBe(2);
});

test("so do runs without a test that go on after their end, even if another run takes their thread", async () => {
  const tasks = tasksOf(
    jobs().eventually("late", (now) => now.seconds > 80),
    4,
  );
  const alone = await inTurn(tasks);
  expect(alone.every(({ at }) => at > 80_000_000)).toBe(true);
  const intruding = setImmediate().then(() => inTurn(tasks));
  expect(await inPairs(tasks)).toEqual(alone);
  expect(await intruding).toEqual(alone);
});

test("a test that acts after something real is refused, although the event loop runs meanwhile", async () => {
  const tested = jobs().during((world) =>
    Promise.all([world.sleep("10m"), setImmediate().then(() => world.kill("worker-1"))]),
  );
  await expect(inPairs(tasksOf(tested, 1))).rejects.toThrow("outside of the simulation");
});

test.each([0, 1.5, "2"])("check() refuses %j workers", (workers) =>
  expect(jobs().check({ workers: workers as number })).rejects.toThrow("workers: found"),
);
