/**
 * Reads the settings of kured, FLUO, OpenShift's pools and the Plans of system-upgrade-controller from their objects.
 *
 *     const reader = new ControllerReader();
 *     reader.add("daemonset", object);
 *     const [kured] = reader.finish();
 */
export { type FoundController, settingsIn } from "./found.js";
export { ControllerReader, controllersAmong, isController } from "./reader.js";
