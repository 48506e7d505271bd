/**
 * A simulated cluster in real time, with its etcd, fleet, discovery and update services on real ports. `orrery serve`,
 * `orrery fleet` and `orrery check --exec` run one. `adapters/protocols/etcd` has the protocols; this folder connects them to a
 * simulation, and carries out the commands of `orrery ctl`.
 */
export { PORT_STEP, ServedCluster, withoutEnd } from "./cluster.js";
export { clusterView } from "./cluster-view.js";
export { Control, type ControlAnswer, SPEED_MAX } from "./control.js";
export { controlHelp } from "./control-help.js";
export {
  CONTROL_FOLDER,
  CONTROL_MODE,
  CONTROL_SOCKET,
  clearControlPath,
  listenForControl,
  sendControl,
} from "./control-socket.js";
export { answerExtension } from "./fleet.js";
export { Refusal } from "./refusal.js";
export { clockOf, UnitJournal } from "./unit-journal.js";
export { isServing, type ServedWorld } from "./world.js";
