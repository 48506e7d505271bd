import type { Parsed } from "../../core/kernel/index.js";
import { jobsOf, readDuration, type Scenario, withRollout } from "../../sim/scenario/index.js";
import { groupOf, type Program, pathOf } from "./programs.js";

/** How an OS rollout is rehearsed. */
export interface RolloutOptions {
  /** The check fails if no write is confirmed for longer than this, such as `5s`. */
  readonly outage?: string | undefined;
  /** The check fails if more requests of the client than this fail in one rollout. */
  readonly failures?: number | undefined;
}

export interface Rollout extends RolloutOptions {
  readonly policy: string | URL;
}

/** Updates the hosts of these programs. @throws TypeError if the options cannot apply */
export function rehearsed(
  scenario: Scenario,
  programs: readonly Program[],
  { policy, outage, failures }: Rollout,
): Parsed<Scenario> {
  if (outage !== undefined && readDuration(outage) === null)
    throw new TypeError(`rollout: outage is ${outage}; expected a time such as 5s`);
  if (outage !== undefined && scenario.workload === undefined)
    throw new TypeError("rollout: an outage is measured by the client; add a workload()");
  if (failures !== undefined && !(Number.isSafeInteger(failures) && failures >= 0))
    throw new TypeError(`rollout: failures is ${failures}; expected a whole number such as 0`);
  if (failures !== undefined && scenario.workload === undefined)
    throw new TypeError("rollout: failures are counted by the client; add a workload()");
  if (programs.length === 0)
    throw new TypeError("rollout: there is no server; add a procfile() or a program()");
  // A job has ended by then, and would pass no gate.
  const jobs = jobsOf(scenario.procfile);
  const units = programs.flatMap((program) =>
    scenario.hosts
      .filter(({ name, group }) => [name, group].includes(groupOf(program)) && !jobs.includes(name))
      .map(({ name }) => [name, program.unit] as const),
  );
  return withRollout(scenario, { file: pathOf(policy), units: new Map(units), outage, failures });
}
