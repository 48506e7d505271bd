import { sha256 } from "../../sim/cache/index.js";
import type { JobRecord } from "./records.js";
import type { JobInTree } from "./tree.js";

/** A job with the record that it had when the run began. */
export interface KnownJob extends JobInTree {
  readonly record: JobRecord | undefined;
}

/** About three jobs run at once. A round gets half of the time that is left, so that its oldest jobs run even on a slow day. */
const JOB_SECONDS_PER_SECOND = 1.5;

/** A job is due if it has failed or its sources have changed, and done if it has passed on this very tree. */
export function stateOf({ record, version, isRecent }: KnownJob): "due" | "waiting" | "done" {
  if (record === undefined) return isRecent ? "due" : "waiting";
  if (record.hasFailed || record.passedOn?.sources !== version.sources) return "due";
  return record.passedOn.tree === version.tree ? "done" : "waiting";
}

const secondsOf = ({ record, step }: KnownJob): number =>
  record?.seconds ?? (step === "tests" ? 8 : 50);

/** The oldest pass comes first. The commit orders the jobs without a record, so that new machines do not all run the same ones. */
function byAge(a: KnownJob, b: KnownJob): number {
  const hasBase = ({ record, version }: KnownJob): number =>
    Number(record?.passedOn?.base === version.base);
  const lot = ({ name, version }: KnownJob): string => sha256(version.commit + name);
  return (
    hasBase(a) - hasBase(b) ||
    (a.record?.endedAtMs ?? 0) - (b.record?.endedAtMs ?? 0) ||
    lot(a).localeCompare(lot(b))
  );
}

/** The waiting jobs of the next round. There is at least one while any time is left. */
export function oldestWithin(jobs: readonly KnownJob[], secondsLeft: number): KnownJob[] {
  const chosen: KnownJob[] = [];
  let room = secondsLeft * JOB_SECONDS_PER_SECOND;
  for (const job of jobs.filter((each) => stateOf(each) === "waiting").sort(byAge)) {
    if (room <= 0) break;
    chosen.push(job);
    room -= secondsOf(job);
  }
  return chosen;
}

/** Gives the two shards of live tests about the same time, because a round lasts until its last step ends. */
export function withEvenShards(jobs: readonly KnownJob[]): KnownJob[] {
  const seconds = { "live-1": 0, "live-2": 0 };
  return jobs
    .toSorted((a, b) => secondsOf(b) - secondsOf(a))
    .map((job) => {
      if (!(job.step in seconds)) return job;
      const step = seconds["live-1"] <= seconds["live-2"] ? "live-1" : "live-2";
      seconds[step] += secondsOf(job);
      return { ...job, step };
    });
}
