/** What the names of `accept` mean for a scenario and its runs. */
import { INVARIANTS } from "../../core/checks/cluster/index.js";
import { RECOVERY } from "../../core/kernel/index.js";
import type { Scenario } from "./scenario.js";

/** In `allowUntested`, this name lets addons of Node reach the real machine. It lifts a guard, so `accept` never passes it on. */
export const REAL_ADDONS = "addons";

/**
 * Returns the scenario with more accepted names. An invariant among them is no longer checked.
 *
 * @param ofPlugins - the invariants that the scenario's plugins add
 */
export function withAccepted(
  scenario: Scenario,
  names: readonly string[],
  ofPlugins: readonly string[] = [],
): Scenario {
  const { allowUntested = [], skipInvariants = [] } = scenario;
  const added = names.filter((name) => name !== REAL_ADDONS && !allowUntested.includes(name));
  const skipped = names.filter(
    (name) =>
      (Object.hasOwn(INVARIANTS, name) || ofPlugins.includes(name)) &&
      !skipInvariants.includes(name),
  );
  if (added.length + skipped.length === 0) return scenario;
  return {
    ...scenario,
    allowUntested: [...new Set([...allowUntested, ...added])],
    ...(skipped.length > 0 && { skipInvariants: [...new Set([...skipInvariants, ...skipped])] }),
  };
}

/** A finding is named by a phrase, such as `db is killed`, and a program, a host or a kind of fault by one word. */
export const isPhrase = (name: string): boolean => /\s/.test(name);

/** The accepted names that can change the verdict on a single run, so that the command which repeats the run needs them. */
export function acceptedInRuns(
  { programs, skipInvariants = [] }: Scenario,
  names: readonly string[] = [],
): string[] {
  // Any word may be the name of an executable that a script starts.
  const mayAct = (name: string): boolean =>
    skipInvariants.includes(name) ||
    name === RECOVERY ||
    (programs !== undefined && !isPhrase(name));
  return [...new Set(names)].filter(mayAct);
}
