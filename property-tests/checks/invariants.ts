import type { Violation } from "../../core/checks/cluster/index.js";
import { type FaultPlan, type Scenario, Simulation } from "../../sim/index.js";
import type { Finding } from "./finding.js";

/** Runs a scenario to its end, and returns every violation of a named invariant. */
export function violationsOf(
  scenario: Scenario,
  seed: number,
  plan: FaultPlan,
): readonly Violation[] {
  const simulation = new Simulation({ scenario, seed, plan });
  simulation.advance(scenario.duration);
  return simulation.finish(false).violations;
}

/**
 * Checks that all named invariants hold during a run: raft's safety, the limit of the reboot lock, OS slots, single copies
 * of units.
 */
export function holdsInvariants(scenario: Scenario, seed: number, plan: FaultPlan): Finding {
  const violations = violationsOf(scenario, seed, plan);
  if (violations.length === 0) return null;
  return violations.map((v) => `${v.invariant} at ${v.at} µs: ${v.detail}`).join("; ");
}
