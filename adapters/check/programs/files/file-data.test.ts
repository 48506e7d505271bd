import fc from "fast-check";
import { Volume } from "memfs";
import { expect, test } from "vitest";
import { createGenerator } from "../../../../core/kernel/index.js";
import { runs } from "../../../../core/kernel/testing/sample.js";
import { FileData } from "./file-data.js";
import { Journal } from "./journal.js";
import { areEqual } from "./sparse.js";

function open(isPlain: boolean) {
  const volume = new Volume();
  const fd = volume.openSync("/file", "w+");
  const node = volume._core.inodes[Number(volume.fstatSync(fd).ino)];
  if (node === undefined) throw new Error("no inode");
  const plain = { durable: Buffer.alloc(0), read: () => node.getBuffer() };
  return { volume, fd, journal: new Journal(), inode: isPlain ? plain : new FileData(node) };
}

const call = fc.record({
  name: fc.constantFrom("write", "write", "write", "sync", "sync", "truncate"),
  at: fc.nat(20_000),
  size: fc.nat(6_000),
});

test("copying only what was written keeps the same data as copying whole files", () => {
  const agree = fc.property(fc.array(call, { size: "medium" }), fc.nat(), (calls, seed) => {
    const [whole, ranges] = [open(true), open(false)];
    for (const [i, { name, at, size }] of calls.entries()) {
      for (const { volume, fd, journal, inode } of [whole, ranges]) {
        if (name === "sync") journal.sync(inode);
        else if (name === "write") {
          volume.writeSync(fd, Buffer.alloc(size, i + 1), 0, size, at);
          journal.wrote(0, inode);
        } else {
          volume.ftruncateSync(fd, at);
          journal.add(0, { kind: "truncate", inode, size: at });
        }
      }
      expect(ranges.inode.read().equals(whole.inode.read())).toBe(true);
      expect(ranges.inode.durable.equals(whole.inode.durable)).toBe(true);
    }
    for (const { journal } of [whole, ranges]) journal.losePower(createGenerator(seed, "test"));
    const [kept, latest] = [ranges.inode.durable, ranges.inode.read()];
    expect(kept.equals(whole.inode.durable)).toBe(true);
    expect(areEqual(kept, latest)).toBe(kept.equals(latest));
  });
  fc.assert(agree, { numRuns: runs(300) });
});

test("a sync of a preallocated log allocates nothing, and a write that is lost whole tears nothing", () => {
  const { volume, fd, journal, inode } = open(false);
  volume.ftruncateSync(fd, 1 << 20);
  const append = () => {
    volume.writeSync(fd, "entry");
    journal.wrote(0, inode);
  };
  const memories = [1, 2, 3].map(() => {
    append();
    journal.sync(inode);
    return inode.durable.buffer;
  });
  expect(new Set(memories).size).toBe(1);
  for (let seed = 0; seed < 20; seed++) {
    append();
    const before = Buffer.from(inode.durable);
    const changed = journal.losePower(createGenerator(seed, "test"));
    expect(changed.has(inode)).toBe(!inode.durable.equals(before));
  }
});
