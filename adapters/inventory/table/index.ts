/**
 * Reads tables of hosts and pods: CSV files, and the variables of hosts in other formats.
 *
 *     const rows = readHostTable(text, { columns: { cpu: "cores" } }, problems);
 */
export {
  type ColumnChoice,
  checkColumns,
  findColumns,
  HOST_COLUMNS,
  POD_COLUMNS,
  splitChoice,
} from "./columns.js";
export { type HostRecord, hostOfRecord, RecordReader } from "./hosts.js";
export { NO_PODS, type PodSheet, type PodTable, podsOf } from "./pods.js";
export { readPrices } from "./prices.js";
export {
  hasMarkdownTable,
  hostHeader,
  isPodTable,
  isTable,
  readHostTable,
  readPodTable,
} from "./table.js";
export { type Sheet, unreadColumns } from "./unread.js";
export { readUsage } from "./usage.js";
