/** The last result of each job of CI and each campaign of the soak. All checkouts of a user share the records. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { cacheRoot } from "../../sim/cache/index.js";

const recordSchema = z.object({
  hasFailed: z.boolean(),
  endedAtMs: z.number(),
  seconds: z.number(),
  /** What the job last passed on. The fields are those of `Version`. */
  passedOn: z
    .object({ commit: z.string(), tree: z.string(), base: z.string(), sources: z.string() })
    .optional(),
});

export type JobRecord = z.infer<typeof recordSchema>;

const folder = (): string => process.env.ORRERY_CI_RECORDS ?? join(cacheRoot(), "ci");
const pathOf = (job: string): string => join(folder(), `${encodeURIComponent(job)}.json`);

/** Undefined if the record is missing or damaged. */
export function readRecord(job: string): JobRecord | undefined {
  try {
    return recordSchema.parse(JSON.parse(readFileSync(pathOf(job), "utf8")));
  } catch {
    return undefined;
  }
}

/** A cache that cannot be written only costs time, so it causes a warning. */
export function writeRecord(job: string, record: JobRecord): void {
  const draft = `${pathOf(job)}.${process.pid}`;
  try {
    mkdirSync(folder(), { recursive: true });
    writeFileSync(draft, JSON.stringify(record));
    renameSync(draft, pathOf(job));
  } catch (error) {
    console.error(`warning: the result of ${job} is not recorded: ${error}`);
  }
}
