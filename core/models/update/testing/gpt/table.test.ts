import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../../../kernel/testing/sample.js";
import {
  createTable,
  type Partition,
  type PartitionTable,
  readTable,
  writeBlocks,
  writesOf,
} from "./index.js";

const BLOCKS = 128;

const guid = fc.uuid();
const partition: fc.Arbitrary<Partition> = fc.record({
  type: guid,
  id: guid,
  firstBlock: fc.integer({ min: 34, max: 60 }),
  lastBlock: fc.integer({ min: 60, max: 94 }),
  attributes: fc.bigInt(0n, 2n ** 64n - 1n),
  name: fc.string({ maxLength: 36, unit: "grapheme-ascii" }),
});
const table: fc.Arbitrary<PartitionTable> = fc
  .tuple(guid, fc.array(fc.option(partition), { maxLength: 8 }), partition)
  .map(([diskId, partitions, last]) => ({
    ...createTable(BLOCKS, diskId),
    partitions: [...partitions, last],
  }));

test("a power cut after any write leaves the old table or the new one", async () => {
  await fc.assert(
    fc.property(table, table, (old, changed) => {
      const image = new Uint8Array(BLOCKS * 512);
      writeBlocks(image, writesOf(old, image));
      expect(readTable(image)).toEqual({ table: old, primary: true, backup: true });
      for (const write of writesOf(changed, image)) {
        writeBlocks(image, [write]);
        expect([old, changed]).toContainEqual(readTable(image).table);
      }
      expect(readTable(image)).toEqual({ table: changed, primary: true, backup: true });
      expect(writesOf(changed, image)).toEqual([]);
    }),
    { numRuns: runs(50) },
  );
});

test("anything else is no table", async () => {
  const image = new Uint8Array(BLOCKS * 512);
  const nothing = { table: null, primary: false, backup: false };
  expect(readTable(image)).toEqual(nothing);
  expect(readTable(new Uint8Array(0))).toEqual(nothing);
  await fc.assert(
    fc.property(table, fc.nat(BLOCKS * 512 - 1), (written, at) => {
      const damaged = new Uint8Array(BLOCKS * 512);
      writeBlocks(damaged, writesOf(written, damaged));
      damaged[at] = (damaged[at] ?? 0) ^ 0x10;
      expect(readTable(damaged).table).toEqual(written);
    }),
    { numRuns: runs(50) },
  );
});
