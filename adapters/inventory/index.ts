/**
 * Reads the hosts of a cluster and their pods from what other tools print, for `orrery plan`. docs/reference/inventories.md describes the
 * formats.
 *
 *     const read = readInventory(readFileSync("cluster.json"), { file: "cluster.json" });
 *     if (read.ok) console.log(read.value.hosts.length);
 *     else for (const diagnostic of read.diagnostics) console.error(formatDiagnostic(diagnostic));
 *
 * Each reader makes `Rows`, and `rows.ts` makes the inventory of them. Only names, sizes, versions, and the labels that placement
 * needs get into it: the inputs hold passwords.
 */

export { readQuantity } from "../../core/models/kubernetes/index.js";
export type { HostList, ListedHost } from "./access.js";
export { AnsibleProject } from "./ansible/index.js";
export {
  budgetObjections,
  controllersAmong,
  type Demands,
  demandsOf,
  type FoundController,
  isController,
  platformUpgradeOf,
  settingsIn,
  skewObjections,
} from "./controllers/index.js";
export { UNLISTED_BUDGETS } from "./dumps.js";
export { type Archives, filesOf, nameOf, wholeFile } from "./files.js";
export { INVENTORY_FORMATS, type InventoryFormat } from "./formats.js";
export { readHostList } from "./host-list.js";
export {
  COLLECT_COMMAND,
  type Listings,
  listCluster,
  listForDrains,
  listForRehearsal,
  listResource,
  namespaceOf,
} from "./kubectl.js";
export { NO_CONFIG_MAPS, submissionOf } from "./kubernetes/index.js";
export type { InventoryFile } from "./read.js";
export {
  type InventoryOptions,
  readControllerManifest,
  readInventories,
  readInventory,
  type WholeInventory,
} from "./read.js";
export { readPrices, readUsage } from "./table/index.js";
