import fs from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { createGenerator } from "../../../core/kernel/index.js";
import { CERTAIN_PPM } from "./disk.js";
import { Disks } from "./disks.js";
import { FileData } from "./file-data.js";
import { rulesOf } from "./file-systems.js";
import { Journal } from "./journal.js";
import { PAGE_BYTES } from "./pages.js";
import { newProcess } from "./testing/process.js";

const { at } = scratch();
const GB = 2 ** 30;

function opened(seed = 1) {
  const owner = newProcess(seed, "ext4");
  const disk = Disks.of(owner);
  const open = () => disk.open(owner, at("db"), fs.constants.O_RDWR | fs.constants.O_CREAT, 0o666);
  const file = open();
  const sync = () => disk.endSync(disk.beginSync(file, "fsync"));
  return { disk, file, open, sync };
}

test("a write that is lost whole tears nothing", () => {
  const [journal, inode] = [new Journal(rulesOf("ext4")), new FileData()];
  inode.truncate(1 << 20);
  const outcomes = new Set<boolean>();
  for (let seed = 0; seed < 20; seed++) {
    inode.write(Buffer.from("entry"), 5 * seed);
    journal.wrote(0, inode);
    if (seed === 0) journal.sync(inode);
    const before = inode.durable.bytes();
    const random = createGenerator(seed, "test");
    const isChanged = journal.losePower("drawn", random, random).has(inode);
    expect(isChanged).toBe(!inode.durable.bytes().equals(before));
    outcomes.add(isChanged);
  }
  expect(outcomes.size).toBe(2);
});

test("a file of 100 GB keeps its synced page in a power loss, and may lose a later one", () => {
  const outcomes = Array.from({ length: 12 }, (_, seed) => {
    const { disk, file, open, sync } = opened(seed);
    disk.truncate(file, 100 * GB);
    disk.write(file, Buffer.from("synced"), 90 * GB);
    sync();
    disk.write(file, Buffer.from("late"), 90 * GB + 6);
    expect(disk.bytesInUse()).toBe(2 * PAGE_BYTES);
    disk.shutDown(CERTAIN_PPM);
    const bytes = Buffer.alloc(10);
    open().read(bytes, 90 * GB);
    return String(bytes).replaceAll("\0", "");
  });
  expect([...new Set(outcomes)].sort()).toEqual(["synced", "syncedlate"]);
});

test("no file is larger than on ext4", () => {
  const { disk, file } = opened();
  expect(() => disk.truncate(file, 2 ** 44)).toThrow("EFBIG");
  expect(() => disk.write(file, Buffer.of(1), 2 ** 44)).toThrow("EFBIG");
});

test("a hole that is punched becomes durable with a sync of its range", () => {
  const { disk, file, sync } = opened();
  disk.write(file, Buffer.alloc(3 * PAGE_BYTES, 1), 0);
  sync();
  disk.punch(file, [0, 2 * PAGE_BYTES]);
  expect(file.inode?.durable.pageCount()).toBe(3);
  disk.endSync(disk.beginSync(file, "fdatasync", [PAGE_BYTES, 2 * PAGE_BYTES]));
  expect([...(file.inode?.durable.offsets() ?? [])]).toEqual([0, 2 * PAGE_BYTES]);
});

test("pages that are written again and again count once", () => {
  const { disk, file, sync } = opened();
  for (let round = 1; round <= 10; round++) {
    disk.write(file, Buffer.alloc(4 * PAGE_BYTES, round), 0);
    sync();
  }
  expect(disk.bytesInUse()).toBe(4 * PAGE_BYTES);
});
