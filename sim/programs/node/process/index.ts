/** The engine for JavaScript: what Node gives a process, from its modules to time and chance. It replaces globals. */

export { installRequire } from "./commonjs.js";
export { installRuntime } from "./install.js";
export { forgetSources, importFrom, Modules } from "./modules.js";
export { node } from "./start.js";
export { disableStorages } from "./storages.js";
