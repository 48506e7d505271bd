import { startThread } from "../threads/index.js";
import type { Digest, Questions } from "./digest.js";
import { digestsOf } from "./forecast.js";
import type { RolloutPlan } from "./rollout-plan.js";

/** Some futures of a plan, with consecutive seeds. */
export interface Batch {
  readonly plan: RolloutPlan;
  readonly questions: Questions;
  readonly first: number;
  readonly count: number;
}

/** With fewer hosts in all runs, starting threads takes longer than the futures. */
const HOSTS_PER_THREAD = 100_000;

/** Executes a plan's futures, on several threads if they are many. The result doesn't depend on their number. */
export async function digestsOnThreads(
  { count, first, plan, questions }: Batch,
  threads: number,
  onFuture?: () => void,
): Promise<readonly Digest[]> {
  const size = plan.hosts.length + (plan.drains?.snapshot?.pods.length ?? 0);
  const useful = Math.floor((size * count) / HOSTS_PER_THREAD);
  const parts = Math.min(threads, useful, count);
  if (parts <= 1) return digestsOf(plan, questions, first, count, onFuture);
  const each = Math.ceil(count / parts);
  const batches = Array.from({ length: parts }, (_, i): Batch => {
    const from = first + i * each;
    return { plan, questions, first: from, count: Math.min(each, first + count - from) };
  });
  return (await Promise.all(batches.map((batch) => execute(batch, onFuture)))).flat();
}

function execute(batch: Batch, onFuture?: () => void): Promise<readonly Digest[]> {
  if (batch.count <= 0) return Promise.resolve([]);
  return new Promise((resolve, reject) => {
    const worker = startThread("plan-worker", import.meta.url, { workerData: batch });
    worker.on("message", (digests) => (digests === null ? onFuture?.() : resolve(digests)));
    worker.once("error", reject);
    worker.once("exit", (code) => reject(new Error(`a thread ended with code ${code}`)));
  });
}
