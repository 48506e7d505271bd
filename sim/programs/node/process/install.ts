import Module, { syncBuiltinESMExports } from "node:module";
import { installOutput, replace } from "../../runtime/index.js";
import { installAddons } from "./addons.js";
import { installCalendars } from "./calendars.js";
import { installChance } from "./chance.js";
import { installEventLoop } from "./event-loop.js";
import { installProcess } from "./process-object.js";
import { installStorages } from "./storages.js";
import { installThreadPool } from "./thread-pool.js";
import { installTime } from "./time.js";
import { installWebAssembly } from "./webassembly.js";

/** `module.constants.compileCacheStatus.DISABLED` */
const CACHE_IS_DISABLED = 3;

/** Makes time, chance, output and `process` those of the process whose turn it is. */
export function installRuntime(): void {
  installTime();
  installEventLoop();
  installCalendars();
  installChance();
  installOutput();
  installWebAssembly();
  installProcess();
  installAddons();
  // Node would create a real folder for the cache.
  replace(Module, "enableCompileCache", () => ({ status: CACHE_IS_DISABLED }));
  installStorages();
  installThreadPool();
  syncBuiltinESMExports();
}
