/**
 * Reads the settings of kured, FLUO, OpenShift's pools, tuppr and the Plans of system-upgrade-controller from their objects.
 *
 *     const reader = new ControllerReader();
 *     reader.add("daemonset", object);
 *     const [kured] = reader.finish();
 */
export { type Demands, demandsOf } from "./demands.js";
export { type FoundController, settingsIn, type UpgradeNotes } from "./found.js";
export { platformUpgradeOf } from "./platforms.js";
export { budgetObjections, skewObjections } from "./prechecks.js";
export { ControllerReader, controllersAmong, isController } from "./reader.js";
