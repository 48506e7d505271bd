/**
 * Hands out the runs of checks to many machines, through a queue on PostgreSQL.
 *
 *     const database = await QueueDatabase.open({ url, program, onConnection: console.error });
 *     const campaign = await QueueCampaign.start(database, { name, task, from: 1, seeds: 10_000 });
 *     for await (const verdict of campaign.verdicts(signal)) …
 *     await campaign.close(true);
 *
 * On each machine a `QueueWorker` takes chunks of seeds. The engine, BullMQ, returns the chunks of a lost worker to the
 * queue. Verdicts have their own table with one row for each seed, so that a seed counts once however often it runs.
 *
 * At SIGTERM a worker takes no more seeds, and returns those in progress to the queue after 10 seconds. It runs containers only if
 * its own options give the same images and settings, so mounts never come from the queue. If no worker takes such seeds for 20 s,
 * the check runs them itself. The first run and the trials depend on each other, so they stay with the check.
 */
export { Crew } from "./crew.js";
export { QueueDatabase } from "./database.js";
export { OverflowRunner } from "./overflow.js";
export { QueueRunner } from "./runner.js";
export type { QueueTask } from "./task.js";
export {
  type ForeignCampaign,
  QueueWorker,
} from "./worker.js";
