/** What a step with several jobs needs of `.ci/run`. Outside of it, nothing is reported and no job is late. */
import { appendFileSync } from "node:fs";

/** `queue.sh` writes the same lines for steps. A job is "skipped" if this machine lacks its data. */
export function reportResult(
  job: string,
  outcome: "passed" | "failed" | "skipped",
  seconds: number,
): void {
  const { ORRERY_CI_RESULTS: file } = process.env;
  if (file) appendFileSync(file, `${job} ${outcome} ${seconds.toFixed(1)}\n`);
}

/** Whether the time for starting jobs is over. */
export const isLate = (): boolean => Date.now() / 1_000 >= Number(process.env.ORRERY_CI_DEADLINE);
