/**
 * The programs that a host runs as machines. Each file has one row of the table in `table.ts`.
 *
 * A new daemon needs no file here: `daemonKindOf(defineDaemon({ program, create, step }))` is a whole row, for Orrery's
 * daemons as for those of plugins. The older rows are written out, because the hashes in stored logs depend on where in
 * `HostState` they keep their state.
 */
export {
  type AnyDaemon,
  type AnyEffect,
  type AnyStimulus,
  type DaemonCopy,
  type DaemonDefinition,
  type DaemonEffect,
  type DaemonFact,
  type DaemonProcess,
  type DaemonStimulus,
  defineDaemon,
} from "./define.js";
export {
  daemonKindOf,
  deliverPacket,
  deliverReply,
  deliverStored,
  deliverTimer,
} from "./defined.js";
export { fleetRequested, stepFleet } from "./fleetd.js";
export { programKindOf, programNames } from "./program.js";
export { DAEMONS, daemonTable } from "./table.js";
