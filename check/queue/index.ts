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
 */
export { type CampaignSpec, QueueCampaign } from "./campaign.js";
export { Crew } from "./crew.js";
export { QueueDatabase } from "./database.js";
export { OverflowRunner } from "./overflow.js";
export { QueueRunner } from "./runner.js";
export type { QueueTask } from "./task.js";
export {
  type ForeignCampaign,
  QueueWorker,
} from "./worker.js";
