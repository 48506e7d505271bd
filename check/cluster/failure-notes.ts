/** What a failure adds if the start of the run may have surprised its author. */
import { SECOND } from "../../core/kernel/index.js";
import type { Tested } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import type { PropertyFailure } from "./check.js";

/** fleet needs a few seconds to start a unit. */
const START_MAX = 10 * SECOND;

/** Says so if a property has failed before its units could run, which is seldom what its author wanted to find. */
export function earlyFailureNotes(
  { timeline }: Scenario,
  { broken }: PropertyFailure,
  { properties }: Tested,
): string[] {
  const { kind, name, at } = broken;
  if (kind !== "always" && kind !== "never") return [];
  const { inputs = [] } = properties.find((each) => each.kind === kind && each.name === name) ?? {};
  const units = inputs.filter((input) => input.kind === "running");
  if (units.length === 0 || units.some(({ found }) => found > 0)) return [];
  const start = timeline.find(
    ({ action, at: begins }) => action.kind === "fleet-start" && at < begins + START_MAX,
  );
  if (start === undefined) return [];
  const seconds = Math.ceil((start.at + START_MAX) / SECOND);
  const guard = kind === "always" ? `now.seconds < ${seconds} ||` : `now.seconds >= ${seconds} &&`;
  return [
    `${units.map((unit) => unit.name).join(", ")} had not started yet, and a property counts from the beginning of a run. To leave the start out, begin its condition with: ${guard}`,
  ];
}
