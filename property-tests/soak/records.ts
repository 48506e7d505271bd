/** The last result of each campaign of the soak. All checkouts of a user share the records. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { cacheRoot } from "../../sim/cache/index.js";

const recordSchema = z.object({
  hasFailed: z.boolean(),
  endedAtMs: z.number(),
  seconds: z.number(),
});

export type CampaignRecord = z.infer<typeof recordSchema>;

const folder = (): string => process.env.ORRERY_SOAK_RECORDS ?? join(cacheRoot(), "soak");
const pathOf = (campaign: string): string => join(folder(), `${encodeURIComponent(campaign)}.json`);

/** Undefined if the record is missing or damaged. */
export function readRecord(campaign: string): CampaignRecord | undefined {
  try {
    return recordSchema.parse(JSON.parse(readFileSync(pathOf(campaign), "utf8")));
  } catch {
    return undefined;
  }
}

/** A cache that cannot be written only costs time, so it causes a warning. */
export function writeRecord(campaign: string, record: CampaignRecord): void {
  const draft = `${pathOf(campaign)}.${process.pid}`;
  try {
    mkdirSync(folder(), { recursive: true });
    writeFileSync(draft, JSON.stringify(record));
    renameSync(draft, pathOf(campaign));
  } catch (error) {
    console.error(`warning: the result of ${campaign} is not recorded: ${error}`);
  }
}
