import { LogWriter } from "../../../adapters/files/orlog/index.js";
import type { Diagnostic } from "../../../core/kernel/index.js";
import {
  type HostLook,
  preview,
  type RolloutConfig,
  type RolloutEnded,
  type RolloutFact,
} from "../../../core/operate/rollout/index.js";
import { runHeader, runToEnd, simulateHosts } from "../../../sim/runs/index.js";
import { NO_FAULTS, type Scenario, scenarioFromJson } from "../../../sim/scenario/index.js";
import {
  RehearsalModel,
  type RehearsalOptions,
  standIns,
  withAssumptions,
} from "../../../sim/twin/index.js";
import type { Hosts } from "../../flags/hosts.js";
import { refuse } from "../../flags/live.js";
import { failAfterResult } from "../../output/index.js";
import type { Ending } from "../../terminal/exit.js";
import { accept } from "../../terminal/refuse.js";
import { rehearseLive } from "./screen.js";
import { endingOf, printEnd, printFact, printRehearsal, printSteps } from "./text.js";

/** What the release does in `--simulate --apply`. */
export const RELEASES = ["good", "no-boot", "no-etcd", "damaged-image", "fails-late"] as const;

/** A real rollout would continue its default log, and take its durations from it. */
const LOG = "simulated.orlog";

export interface SimulatedFlags {
  readonly simulate?: (typeof RELEASES)[number];
  readonly apply?: boolean;
  readonly json?: boolean;
  readonly overwrite?: boolean;
}

/** Rehearses a rollout on simulated hosts, or runs it once. Returns the exit code. @param out - the log, if the user has named one */
export async function simulateRollout(
  { described }: Hosts,
  config: RolloutConfig,
  options: RehearsalOptions,
  { apply, json = false, overwrite = false, simulate = "good" }: SimulatedFlags,
  out: string | undefined,
): Promise<Ending> {
  if (simulate !== "good" && !apply) {
    refuse(
      "E_FLAG",
      "--simulate",
      `${simulate} without --apply`,
      "both",
      "A rehearsal tries every kind of release",
    );
  }
  const looks = standIns(described, config.version !== "").map(
    (reading): HostLook => ({ reading, claim: null, note: null }),
  );
  const steps = preview(looks, config);
  printSteps(steps, looks, config, json);
  if (steps.ended !== null) {
    printEnd(steps.ended, null, json);
    return endingOf(steps.ended);
  }
  if (!apply) {
    const rehearsal = await rehearseLive(
      looks,
      config,
      { ...(options.budgetMs === undefined && { seeds: 3 }), ...options },
      json,
    );
    printRehearsal(rehearsal, json);
    if (!json) console.log("\nAdd --apply to watch one run.");
    const ending = rehearsal.cases[0]?.endings[0];
    return ending === undefined ? "failed" : endingOf(ending);
  }
  const scenario = modelOf(looks, config, options).scenarioFor({
    name: simulate,
    seed: 1,
    pace: "random",
  });
  const ended = runOnce(
    scenario,
    { path: out ?? LOG, overwrite: overwrite || out === undefined },
    json,
  );
  if (ended === undefined) console.error("The rollout did not end within a simulated year.");
  else printEnd(ended, out ?? LOG, json);
  return ended === undefined ? "failed" : endingOf(ended);
}

function modelOf(
  looks: readonly HostLook[],
  config: RolloutConfig,
  { durations }: RehearsalOptions,
): RehearsalModel {
  try {
    return new RehearsalModel(looks, config, withAssumptions(durations));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return refuse(
      "E_FLAG",
      "--simulate",
      "hosts that cannot be modelled",
      "a usual cluster",
      error.message,
    );
  }
}

/** Prints the driver's facts with their simulated times, and writes the log of the run. */
function runOnce(
  scenario: Scenario,
  { overwrite, path }: { readonly path: string; readonly overwrite: boolean },
  json: boolean,
): RolloutEnded | undefined {
  // The log of a run that is stopped counts as cut short, so a first run finds out how long this one has to be.
  let ended: RolloutEnded | undefined;
  const first = simulateHosts(
    { scenario, seed: 1, plan: NO_FAULTS },
    {
      record({ at, data, kind }) {
        if (!kind.startsWith("rollout.")) return;
        const fact = { ...(data as object), kind } as RolloutFact;
        if (fact.kind === "rollout.ended") {
          ended = fact;
          first.stop();
        } else
          printFact(
            fact,
            json,
            new Date(((scenario.date ?? 0) + at + first.operator.drivers.skipped) / 1_000),
          );
      },
    },
  );
  first.advance(scenario.duration);
  // As `verify` will read it, with the same order of keys.
  const stored = accept(scenarioFromJson({ ...scenario, duration: first.at + 1 }, path));
  const origin = { scenario: stored, seed: 1, plan: NO_FAULTS };
  const writer = accept(LogWriter.create(path, runHeader(origin), { overwrite, sync: "close" }));
  let problem: Diagnostic | null = null;
  runToEnd(origin, {
    causes: true,
    record(record) {
      problem ??= writer.write(record);
    },
  });
  problem ??= writer.close();
  if (problem !== null) failAfterResult(problem);
  return ended;
}
