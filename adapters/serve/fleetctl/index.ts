/**
 * The commands of fleetctl, for a fleet that is simulated, served or real. Each returns its exit code.
 *
 *     const client = new FleetClient(await simulatedTransport({ scenario, seed: 1, plan, at, host: null }));
 *     await listUnits({ ...context, client }, { legend: true });
 *
 * They print through a `Voice`, and reach the terminal and the machines only through their `FleetContext`.
 */
export type { FleetContext, MachineRun, Voice } from "./context.js";
export { type JournalFlags, journal } from "./journal.js";
export {
  type ListFlags,
  listMachines,
  listUnitFiles,
  listUnits,
  MACHINE_FIELDS,
  UNIT_FIELDS,
  UNIT_FILE_FIELDS,
} from "./list.js";
export { cat, explain } from "./look.js";
export type { SshPortFlag } from "./machine.js";
export { restartGlobal, type SshFlags, ssh, status } from "./remote.js";
export { simulatedTransport } from "./simulated.js";
export { destroy, load, restart, start, stop, submit, type UnitCommand, unload } from "./units.js";
export { patience } from "./wait.js";
