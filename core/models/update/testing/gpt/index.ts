/**
 * The partition table of a disk (GPT), with the attributes by which a boot loader chooses an OS slot.
 *
 * ```ts
 * const table = readTable(image);           // from the primary copy, or else from the backup
 * const writes = writesOf(table, image);    // block by block, in an order that survives a power cut
 * ```
 */
export { decodeSlotFlags, encodeSlotFlags, USR_PARTITION_TYPE } from "./flags.js";
export {
  createTable,
  type Partition,
  type PartitionTable,
  readTable,
  writeBlocks,
  writesOf,
} from "./table.js";
