import { type RunVerdict, verdictOf } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { isBeyondSimulation } from "../../sim/simulation/index.js";

/** Enough for a report of the bug. */
const STACK_LINES_MAX = 6;

/** A run in which a program has reached a limit of the simulation, or Orrery itself has failed, proves nothing and blames nobody. */
export function unlessLimited(verdict: RunVerdict, { programs }: Scenario): RunVerdict {
  const { seed, first, events, tested, crash } = verdict;
  // Without programs a check tests our models, so their crash is a finding. A plugin is the user's code.
  const isCrash =
    programs !== undefined && crash !== null && !/^(?:Error: )?PluginError: /.test(crash);
  if (first === undefined || !(isCrash || isBeyondSimulation(first.name))) return verdict;
  const untested = isCrash ? crash.split("\n", STACK_LINES_MAX) : [first.detail];
  const doubts = { difference: null, untested, limitedSeed: seed, ...(isCrash && { isCrash }) };
  return { ...verdictOf(seed, null), events, ...(tested && { tested }), doubts };
}
