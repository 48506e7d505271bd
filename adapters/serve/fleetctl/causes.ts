import {
  type Reason,
  type UnitExplanation,
  unitFromOptions,
  unitText,
} from "../../../core/models/fleet/index.js";
import {
  diagnoseUnit,
  parseUnitFile,
  parseUnitName,
  unitNamesIn,
} from "../../../core/models/systemd/index.js";
import type { FleetClient } from "../../protocols/fleet/index.js";

/** Dependencies without which systemd doesn't start a unit. */
const REQUIRED: ReadonlySet<string> = new Set(["Requires", "BindsTo", "BindTo", "Requisite"]);

/** Messages that say why a unit doesn't run. */
const CAUSE = /^(?:Failed|Dependency failed)|Failed with result|was skipped/;

/**
 * Finds out why a unit of a simulated fleet is not active although it should be: from its journal, and
 * from the units that it requires.
 */
export async function causesOf(
  client: FleetClient,
  { unit, desired, machine: at, global, machines }: UnitExplanation,
): Promise<readonly Reason[]> {
  const able = machines.find(({ verdict }) => verdict === "able")?.machine ?? "";
  const machine = global ? able : at;
  if (desired !== "launched" || machine === "") return [];
  const status = await client.hostStatus(machine, unit);
  if (status?.activeState === "active") return [];
  const messages = await client.messages(machine, unit, 100);
  const last = messages.findLast(({ message }) => CAUSE.test(message));
  const reasons: Reason[] = last === undefined ? [] : [{ code: "cause", text: last.message }];
  const text = unitText((await client.unit(unit))?.file ?? NO_FILE);
  if (status !== null && status.loadState !== "loaded") reasons.push(...mistakesIn(unit, text));
  for (const name of requiredBy(unit, text)) {
    const other = await client.hostStatus(machine, name);
    const isMissing = other === null || other.loadState === "not-found";
    if (!isMissing && other.activeState === "active") continue;
    const state = isMissing ? "was not found" : `is ${other.activeState} (${other.subState})`;
    reasons.push({ code: "dependency", text: `it requires ${name}, which ${state}` });
  }
  return reasons;
}

const NO_FILE = unitFromOptions([]);

/** Why systemd refuses a unit file. */
function mistakesIn(unit: string, file: string): readonly Reason[] {
  const diagnosis = diagnoseUnit(unit, file);
  const last = diagnosis?.findings.at(-1);
  const problem = last?.problem;
  const found =
    last === undefined || problem === undefined
      ? (diagnosis?.reason ?? "")
      : `its file has ${last.found}; expected ${problem.expected}`;
  return found === "" ? [] : [{ code: "cause", text: found }];
}

function requiredBy(unit: string, file: string): readonly string[] {
  const name = parseUnitName(unit);
  if (name === null) return [];
  return parseUnitFile(file, unit)
    .options.filter(({ section, key }) => section === "Unit" && REQUIRED.has(key))
    .flatMap(({ value }) => unitNamesIn(value, name));
}
