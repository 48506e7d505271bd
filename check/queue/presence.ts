/** Tells checks how many runs the workers can take at once. */
import type { QueueDatabase } from "./database.js";

/** Says that a worker is there. It counts for ten seconds. */
export async function announceWorker(
  database: QueueDatabase,
  id: string,
  threads: number,
): Promise<void> {
  await database.query(
    `WITH gone AS (DELETE FROM orrery.worker WHERE seen_at < now() - interval '1 hour' AND id <> $1)
     INSERT INTO orrery.worker (id, queue, threads) VALUES ($1, $2, $3)
     ON CONFLICT (id) DO UPDATE SET threads = $3, seen_at = now()`,
    id,
    database.queueName,
    threads,
  );
}

/** Of all workers of this build. */
export async function workerThreads(database: QueueDatabase): Promise<number> {
  const [row] = await database.query<{ threads: string | null }>(
    `SELECT sum(threads) AS threads FROM orrery.worker
     WHERE queue = $1 AND seen_at > now() - interval '10 seconds'`,
    database.queueName,
  );
  return Number(row?.threads ?? 0);
}
