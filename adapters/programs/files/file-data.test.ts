import fc from "fast-check";
import { expect, test } from "vitest";
import { createGenerator } from "../../../core/kernel/index.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import { FileData } from "./file-data.js";
import { rulesOf } from "./file-systems.js";
import { Journal } from "./journal.js";
import { areEqual } from "./sparse.js";

/** Copies the whole file at each change. */
class PlainData {
  get view() {
    return this.read();
  }
  get size() {
    return this.view.length;
  }
  durable: Buffer = Buffer.alloc(0);
  #content = Buffer.alloc(0);
  read = (): Buffer => Buffer.from(this.#content);

  truncate(size: number): void {
    this.#content = Buffer.concat([this.#content], size);
  }

  write(bytes: Buffer, at: number): void {
    if (bytes.length === 0) return;
    this.truncate(Math.max(this.#content.length, at + bytes.length));
    bytes.copy(this.#content, at);
  }
}

const open = (isPlain: boolean) => ({
  journal: new Journal(rulesOf("ext4")),
  inode: isPlain ? new PlainData() : new FileData(),
});

const call = fc.record({
  name: fc.constantFrom("write", "write", "write", "sync", "sync", "truncate"),
  at: fc.nat(20_000),
  size: fc.nat(6_000),
});

test("copying only what was written keeps the same data as copying whole files", () => {
  const agree = fc.property(fc.array(call, { size: "medium" }), fc.nat(), (calls, seed) => {
    const [whole, ranges] = [open(true), open(false)];
    for (const [i, { name, at, size }] of calls.entries()) {
      for (const { journal, inode } of [whole, ranges]) {
        if (name === "sync") journal.sync(inode);
        else if (name === "write") {
          inode.write(Buffer.alloc(size, i + 1), at);
          journal.wrote(0, inode);
        } else {
          inode.truncate(at);
          journal.truncated(0, inode);
        }
      }
      expect(ranges.inode.read().equals(whole.inode.read())).toBe(true);
      expect(ranges.inode.durable.equals(whole.inode.durable)).toBe(true);
    }
    for (const { journal } of [whole, ranges])
      journal.losePower("drawn", createGenerator(seed, "test"), createGenerator(seed, "test"));
    const [kept, latest] = [ranges.inode.durable, ranges.inode.read()];
    expect(kept.equals(whole.inode.durable)).toBe(true);
    expect(areEqual(kept, latest)).toBe(kept.equals(latest));
  });
  fc.assert(agree, { numRuns: runs(300) });
});

test("a sync of a preallocated log allocates nothing, and a write that is lost whole tears nothing", () => {
  const { journal, inode } = open(false);
  inode.truncate(1 << 20);
  let entries = 0;
  const append = () => {
    inode.write(Buffer.from("entry"), 5 * entries++);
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
    const changed = journal.losePower(
      "drawn",
      createGenerator(seed, "test"),
      createGenerator(seed, "test"),
    );
    expect(changed.has(inode)).toBe(!inode.durable.equals(before));
  }
});
