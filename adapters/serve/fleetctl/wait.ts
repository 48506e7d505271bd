import type { ApiMachine, ApiUnit, JobState } from "../../../core/models/fleet/index.js";
import type { FleetClient } from "../../protocols/fleet/index.js";
import type { Voice } from "./context.js";
import { isGlobalFile } from "./names.js";
import { machineFullLegend } from "./table.js";

/** fleetctl's polling interval in ms. */
const LOOK_MS = 250;

/** Polls for each of fleetctl's attempts, which take two seconds. */
const LOOKS = 8;

/** How long to wait: not at all, for a number of attempts of two seconds, or without a limit. */
export type Patience = "none" | "forever" | number;

/** Combines `--no-block` and `--block-attempts` as fleetctl does. */
export function patience(flags: {
  readonly block?: boolean;
  readonly blockAttempts?: number;
}): Patience {
  if (flags.block === false) return "none";
  const { blockAttempts = 0 } = flags;
  return blockAttempts > 0 ? blockAttempts : "forever";
}

/**
 * Polls units until all meet a condition, and returns those that never did.
 *
 * @param look - checks one unit; an error counts as false, as in fleetctl
 */
export async function waitFor(
  client: FleetClient,
  units: readonly string[],
  patient: Patience,
  look: (unit: string) => Promise<boolean>,
): Promise<string[]> {
  if (patient === "none") return [];
  let left = [...units];
  const looks = patient === "forever" ? Number.POSITIVE_INFINITY : patient * LOOKS;
  for (let turn = 0; turn < looks && left.length > 0; turn++) {
    await client.transport.sleep(LOOK_MS);
    const still: string[] = [];
    for (const unit of left) if (!(await look(unit))) still.push(unit);
    left = still;
  }
  return left;
}

/** Waits until units reach a job state, and prints where each one did. Returns the others. */
export async function waitForState(
  client: FleetClient,
  voice: Voice,
  units: readonly string[],
  state: JobState,
  patient: Patience,
): Promise<string[]> {
  let machines: Map<string, ApiMachine> | null = null;
  return waitFor(client, units, patient, async (name) => {
    const unit = await client.unit(name).catch(() => null);
    if (unit === null || stateOf(unit) !== state) return false;
    if (unit.machine !== "") machines ??= await machinesById(client);
    const here = machines?.has(unit.machine)
      ? ` on ${machineFullLegend(unit.machine, false, machines)}`
      : "";
    voice.out(`Unit ${name} ${unit.currentState}${here}`);
    return true;
  });
}

/** The state of a unit. A global unit has no current state, so its target state is used. */
function stateOf(unit: ApiUnit): string {
  return isGlobalFile(unit.file) ? unit.desiredState : unit.currentState;
}

/** Machines by ID. Empty if they cannot be read, because they are only needed for display. */
export async function machinesById(client: FleetClient): Promise<Map<string, ApiMachine>> {
  const machines = await client.machines().catch(() => []);
  return new Map(machines.map((machine) => [machine.id, machine]));
}
