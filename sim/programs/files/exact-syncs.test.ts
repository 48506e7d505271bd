import fs from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import { FILE_SYSTEMS, type FileSystem } from "../../scenario/index.js";
import { CERTAIN_PPM, type Sync } from "./disk.js";
import { Disks } from "./disks.js";
import { PAGE_BYTES } from "./pages.js";
import { performNow } from "./perform.js";
import { newProcess } from "./testing/process.js";
import { mappingOf } from "./testing/sync-steps.js";

const { at, folder } = scratch();
const { O_CREAT, O_DSYNC, O_RDWR } = fs.constants;

function opened(type: FileSystem = "ext4", seed = 1) {
  const owner = newProcess(seed, type);
  const disk = Disks.of(owner);
  const file = disk.open(owner, at("log"), O_RDWR | O_CREAT, 0o666);
  const write = (text: string, position: number) => disk.write(file, Buffer.from(text), position);
  const durable = () =>
    String(file.inode?.durable.bytes())
      .replace(/\0{1,4096}/g, "_")
      .replace(/_+/g, "_");
  return { owner, disk, file, write, durable };
}

test("a write during a sync does not reach the disk with it", () => {
  const { disk, file, write, durable } = opened();
  write("first", 0);
  const sync = disk.beginSync(file, "fdatasync");
  write(" second", 5);
  disk.endSync(sync);
  expect(durable()).toBe("first");
});

test("a write with O_DSYNC syncs only its own pages", () => {
  const { owner, disk, write, durable } = opened();
  write("lazy", 0);
  disk.write(disk.open(owner, at("log"), O_RDWR | O_DSYNC, 0), Buffer.from("synced"), PAGE_BYTES);
  expect(durable()).toBe("_synced");
});

test("a sync of a folder does not commit a name that is made while it waits", () => {
  const { owner, disk } = opened();
  const sync = disk.beginSync(disk.open(owner, folder, 0, 0), "fsync");
  performNow(owner, "writeFile", [at("later"), ""]);
  disk.endSync(sync);
  disk.shutDown(CERTAIN_PPM, "all");
  expect(["log", "later"].map((name) => performNow(owner, "exists", [at(name)]))).toEqual([
    true,
    false,
  ]);
});

test("a sync that fails does not drop a page that was written while it waited", () => {
  const { owner, disk, file, write } = opened();
  Object.assign(owner.run.simulation, {
    activeFaults: new Map([[1, { kind: "crash-after-call", host: 0 }]]),
  });
  write("dropped", 0);
  const sync = disk.beginSync(file, "fsync");
  write("later", PAGE_BYTES);
  owner.failsCall = true;
  expect(() => disk.endSync(sync)).toThrow("EIO");
  owner.failsCall = false;
  disk.endSync(disk.beginSync(file, "fsync"));
  disk.shutDown(CERTAIN_PPM, "all");
  expect(String(performNow(owner, "readFile", [at("log")])).replace(/\0+/, "_")).toBe("_later");
});

test("a mapping that was synced once loses a later store far behind its data", () => {
  const { disk, file, durable } = opened();
  const memory = Buffer.alloc(20 << 20);
  disk.truncate(file, memory.length);
  disk.mapped.add(mappingOf(file, memory));
  memory.write("early", 18 << 20);
  disk.endSync(disk.beginSync(file, "fsync"));
  memory.write("late", 19 << 20);
  disk.shutDown(CERTAIN_PPM, "all");
  expect(durable()).toBe("_early_");
});

const step = fc.record({
  name: fc.constantFrom("write", "write", "write", "begin", "range", "end", "end", "truncate"),
  from: fc.nat(20_000),
  size: fc.integer({ min: 1, max: 6_000 }),
});

// It would catch an older sync that brings its page back, and a copy that is cut at the wrong size.
test("the disk has each page as the latest sync of it has found it, however syncs overlap", async () => {
  const holds = fc.property(fc.array(step, { size: "medium" }), (steps) => {
    const { disk, file } = opened();
    /** Each sync keeps a copy of the whole file. */
    const open: { sync: Sync; content: Buffer }[] = [];
    /** Both have the number of a write for each page. */
    const dirty = new Map<number, number>();
    const landed = new Map<number, number>();
    let expected = Buffer.alloc(0);
    let cuts: number[] = [];
    const pagesOf = (from: number, to: number) =>
      [0, 1, 2, 3, 4, 5, 6]
        .map((i) => i * PAGE_BYTES)
        .filter((page) => page < to && page + PAGE_BYTES > from);
    const covered = new Map<Sync, [page: number, write: number][]>();
    const end = ({ sync, content }: (typeof open)[number]) => {
      for (const size of cuts) expected = Buffer.concat([expected], size);
      cuts = [];
      for (const [page, write] of covered.get(sync) ?? []) {
        if ((landed.get(page) ?? -1) >= write) continue;
        const bytes = content.subarray(page, page + PAGE_BYTES);
        expected = Buffer.concat([expected], Math.max(expected.length, page + bytes.length));
        bytes.copy(expected, page);
        landed.set(page, write);
        if (dirty.get(page) === write) dirty.delete(page);
      }
    };
    for (const [i, { name, from, size }] of steps.entries()) {
      if (name === "write") {
        disk.write(file, Buffer.alloc(size, i + 1), from);
        for (const page of pagesOf(from, from + size)) dirty.set(page, i);
      } else if (name === "truncate") {
        disk.truncate(file, from);
        for (const each of open.splice(0)) end(each);
        cuts.push(from);
        for (const page of dirty.keys()) if (page >= from) dirty.delete(page);
      } else if (name === "end") {
        for (const each of open.splice(from % (open.length || 1), 1)) {
          disk.endSync(each.sync);
          end(each);
        }
      } else {
        const range = name === "range" ? ([from, from + size] as const) : ([0, Infinity] as const);
        const sync = disk.beginSync(file, "fdatasync", range);
        covered.set(
          sync,
          [...dirty].filter(([page]) => pagesOf(...range).includes(page)),
        );
        open.push({ sync, content: file.inode?.latest.bytes() ?? Buffer.alloc(0) });
      }
      expect(file.inode?.durable.bytes().equals(expected)).toBe(true);
    }
  });
  await fc.assert(holds, { numRuns: runs(1_000) });
});

const stepOrChange = fc.record({
  name: fc.constantFrom(
    ..."write write write begin range range end end truncate rewrite rename folder".split(" "),
  ),
  from: fc.nat(12_000),
  size: fc.integer({ min: 1, max: 6_000 }),
});

const history = fc.array(stepOrChange, { size: "medium" });

// Each state that the kernel may leave is drawn from older versions of the file. None may be older than a sync.
test.each(FILE_SYSTEMS)(
  "on %s, a power loss leaves each synced byte, or a later one",
  async (type) => {
    const holds = fc.property(history, fc.nat(), (steps, seed) => {
      const { owner, disk, file } = opened(type, seed);
      let path = at("log");
      /** Each step writes its own number, so a later byte is a larger one. */
      let promised = Buffer.alloc(0);
      const open: { sync: Sync; from: number; bytes: Buffer }[] = [];
      const cut = (size: number) => {
        promised = promised.subarray(0, size);
        open.length = 0;
      };
      for (const [i, { name, from, size }] of steps.entries()) {
        const bytes = Buffer.alloc(size, i + 1);
        if (name === "write") disk.write(file, bytes, from);
        else if (name === "truncate") {
          disk.truncate(file, from);
          cut(from);
        } else if (name === "rewrite") {
          performNow(owner, "writeFile", [path, bytes]);
          cut(0);
        } else if (name === "rename") {
          performNow(owner, "writeFile", [at(`old-${i}`), ""]);
          performNow(owner, "rename", [path, at(`old-${i}`)]);
          path = at(`old-${i}`);
        } else if (name === "folder")
          disk.endSync(disk.beginSync(disk.open(owner, folder, 0, 0), "fsync"));
        else if (name === "end")
          for (const each of open.splice(from % (open.length || 1), 1)) {
            disk.endSync(each.sync);
            const end = each.from + each.bytes.length;
            promised = Buffer.concat([promised], Math.max(promised.length, end));
            for (const [k, byte] of each.bytes.entries())
              promised[each.from + k] = Math.max(byte, promised[each.from + k] ?? 0);
          }
        else {
          const range =
            name === "range" ? ([from, from + size] as const) : ([0, Infinity] as const);
          const found = file.inode?.latest.bytes(...range) ?? Buffer.alloc(0);
          open.push({
            sync: disk.beginSync(file, "fdatasync", range),
            from: range[0],
            bytes: found,
          });
        }
      }
      disk.shutDown(CERTAIN_PPM);
      const left = file.inode?.durable.bytes() ?? Buffer.alloc(0);
      expect(promised.findIndex((byte, k) => (left[k] ?? 0) < byte)).toBe(-1);
    });
    await fc.assert(holds, { numRuns: runs(1_000) });
  },
);
