import { quote, toBytes } from "../../../text/go/index.js";
import type { MachineState } from "../registry/index.js";
import type { MetadataRequirement, Requirements } from "../unit/index.js";
import { globMatches } from "../unit/index.js";

/** A unit's name and requirements. */
export interface NamedUnit {
  readonly name: string;
  readonly requirements: Requirements;
}

/**
 * Whether a machine can run a unit. Several `reasons` differ only in the unit they name, and Go's
 * map order decides which one fleet gives. `replaced` lists the units of which one has to move.
 * fleet searches for it again, so it may not be the one that the reason names.
 */
export type PlacementDecision =
  | { readonly action: "schedule" }
  | { readonly action: "unschedule"; readonly reasons: readonly string[] }
  | {
      readonly action: "reschedule";
      readonly reasons: readonly string[];
      readonly replaced: readonly string[];
    };

/**
 * AbleToRun of agent/state.go. Checks machine ID, metadata, peers, conflicts and replaces, in this
 * order.
 *
 * @param placed - units that are already on the machine, possibly including the candidate
 */
export function ableToRun(
  candidate: NamedUnit,
  machine: MachineState,
  placed: readonly NamedUnit[],
): PlacementDecision {
  const { requiredTarget, metadata, peers } = candidate.requirements;
  if (requiredTarget !== null && !matchesMachine(machine.id, requiredTarget)) {
    return unable(wrongMachineReason(machine.id, requiredTarget));
  }
  if (!hasMetadata(machine, metadata)) return unable(METADATA_REASON);
  const missing = peers.find((peer) => !placed.some((unit) => unit.name === peer));
  if (missing !== undefined) return unable(missingPeerReason(missing));
  const conflicts = placed.flatMap((unit) => conflictNames(candidate, unit)).map(conflictReason);
  if (conflicts.length > 0) return { action: "unschedule", reasons: [...new Set(conflicts)] };
  const replaced = placed.filter((unit) => replacesOneWay(candidate, unit)).map(({ name }) => name);
  if (replaced.length > 0)
    return { action: "reschedule", reasons: replaced.map(replaceReason), replaced };
  return { action: "schedule" };
}

function unable(reason: string): PlacementDecision {
  return { action: "unschedule", reasons: [reason] };
}

/** Whether an ID matches: in full or by its first eight characters. */
export function matchesMachine(id: string, required: string): boolean {
  return required === id || required === id.slice(0, 8);
}

/** Whether the metadata has one of the values for every required key. */
export function hasMetadata(
  machine: MachineState,
  required: readonly MetadataRequirement[],
): boolean {
  for (const { key, values } of required) {
    const value = machine.metadata[key];
    if (value === undefined || !values.includes(value) || !Object.hasOwn(machine.metadata, key)) {
      return false;
    }
  }
  return true;
}

/** The name that a conflict is reported with, or none. A unit doesn't conflict with itself. */
function conflictNames(candidate: NamedUnit, unit: NamedUnit): string[] {
  if (candidate.name === unit.name) return [];
  // If the other unit lists the conflict, the candidate's name is reported.
  if (anyGlobMatches(unit.requirements.conflicts, candidate.name)) return [candidate.name];
  return anyGlobMatches(candidate.requirements.conflicts, unit.name) ? [unit.name] : [];
}

/** Whether one of the units lists the other as a conflict. */
export function conflict(left: NamedUnit, right: NamedUnit): boolean {
  return conflictNames(left, right).length > 0;
}

/**
 * Whether two of the global units conflict, so that their order decides which one runs on a
 * machine.
 */
export function areContested(globals: readonly NamedUnit[]): boolean {
  return globals.some((left) => globals.some((right) => conflict(left, right)));
}

/** Whether exactly one of the units replaces the other. Mutual replacement is ignored. */
export function replacesOneWay(left: NamedUnit, right: NamedUnit): boolean {
  if (left.name === right.name) return false;
  const forth = anyGlobMatches(left.requirements.replaces, right.name);
  return forth !== anyGlobMatches(right.requirements.replaces, left.name);
}

const SPECIAL = /[*?[\\]/;

/** Whether one of the globs matches the name. */
export function anyGlobMatches(globs: readonly string[], name: string): boolean {
  for (const glob of globs) {
    if (SPECIAL.test(glob) ? globMatches(toBytes(glob), toBytes(name)) : glob === name) return true;
  }
  return false;
}

/** Whether the text is a glob that can match other names than itself. */
export function isGlob(text: string): boolean {
  return SPECIAL.test(text);
}

/** fleet's reason if the metadata doesn't match. */
export const METADATA_REASON = "local Machine metadata insufficient";

/** fleet's reason if MachineID= names another machine. */
export function wrongMachineReason(id: string, required: string): string {
  return `agent ID ${quote(toBytes(id))} does not match required ${quote(toBytes(required))}`;
}

/** fleet's reason if a unit of MachineOf= isn't on the machine. */
export function missingPeerReason(peer: string): string {
  return `required peer Unit(${peer}) is not scheduled locally`;
}

/** fleet's reason if a conflicting unit is on the machine. */
export function conflictReason(unit: string): string {
  return `found conflict with locally-scheduled Unit([${unit}])`;
}

/** fleet's reason if a unit on the machine is to be replaced. */
export function replaceReason(unit: string): string {
  return `found replace with locally-scheduled Unit(${unit})`;
}
