import {
  type CombinedPlugins,
  hasTrials,
  type InvariantMode,
  isSelfCheck,
  type MonitorOptions,
} from "../../core/checks/cluster/index.js";
import type { Trials } from "../../core/checks/selfcheck/checks/index.js";
import type { Scenario } from "../scenario/index.js";

/** Returns how much a run checks unless it is told: self-checks are for Orrery's own scenarios and for deliberate bugs. */
export function defaultInvariants({ shipped, bugs }: Scenario): InvariantMode {
  return shipped === true || bugs.length > 0 ? "events" : "cluster";
}

/** The trials, once their module is loaded. A run cannot wait for that. */
let trials: Trials | undefined;

/** Makes the trials available to all runs of this thread. The libraries do so when they are imported. */
export function provideTrials(loaded: Trials): void {
  trials = loaded;
}

/** Loads the trials if runs of this scenario have them. */
export async function loadTrials(
  scenario: Scenario,
  mode = defaultInvariants(scenario),
): Promise<void> {
  if (!hasTrials(mode, scenario.bugs.length > 0)) return;
  trials ??= (await import("../../core/checks/selfcheck/trials/index.js")).TRIALS;
}

/** Returns what the monitor of a run checks. `hasBug` is true if its hosts have a bug that trials can take. */
export function monitorOptions(
  scenario: Scenario,
  mode: InvariantMode,
  hasBug: boolean,
  plugins: CombinedPlugins,
): MonitorOptions {
  const isTried = hasTrials(mode, hasBug);
  if (isTried && trials === undefined) throw new Error("this run has trials, which are not loaded");
  const expected = scenario.expect.flatMap((each) => (each.kind === "invariant" ? each.name : []));
  return {
    header: { orrery: 1, kind: "run", origin: { scenario } },
    trials: isTried ? trials : undefined,
    more: plugins.invariants,
    skipped: scenario.skipInvariants ?? [],
    requested: [...expected.filter(isSelfCheck), ...(scenario.sometimes ?? [])],
  };
}
