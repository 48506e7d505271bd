import { expect, test } from "vitest";
import { createGenerator, SECOND } from "../../../core/kernel/index.js";
import type { FileSystem } from "../../scenario/index.js";
import { FileData } from "./file-data.js";
import { rulesOf } from "./file-systems.js";
import { Journal } from "./journal.js";

/** All that a file can hold after a power loss, when it held `old` and `change` was done to it `seconds` ago. */
function outcomes(
  old: string,
  latest: string,
  seconds: number,
  change: (journal: Journal, inode: FileData) => void = () => {},
  fileSystem: FileSystem = "ext4",
) {
  const found = Array.from({ length: 200 }, (_, seed) => {
    const inode = new FileData(Buffer.from(old));
    inode.truncate(0);
    inode.write(Buffer.from(latest), 0);
    const journal = new Journal(rulesOf(fileSystem));
    journal.wrote(0, inode);
    change(journal, inode);
    journal.advance(seconds * SECOND);
    journal.losePower("drawn", createGenerator(seed, "test"), createGenerator(seed, "extra"));
    return String(inode.durable.bytes()).replace(
      /(.)\1{9,}/g,
      (run, char) => `${run.length}${char}`,
    );
  });
  return [...new Set(found)].sort();
}

test("an append is lost, whole, or cut at a page, until it is 30 s old", () => {
  const [old, latest] = ["a".repeat(4_000), "a".repeat(4_000) + "b".repeat(200)];
  expect(outcomes(old, latest, 29)).toEqual(["4000a", "4000a200b", "4000a96b"]);
  expect(outcomes(old, latest, 30)).toEqual(["4000a200b"]);
  expect(outcomes(old, latest, 0, (journal, inode) => journal.sync(inode))).toEqual(["4000a200b"]);
  // The sync of a folder writes no data. It may commit the size alone, which adds outcomes with zeros.
  expect(
    outcomes(old, latest, 0, (journal) => journal.commit(journal.commitFor({}, true, "fsync"))),
  ).toEqual(expect.arrayContaining(["4000a", "4000a200b", "4000a96b"]));
});

test("the pages of an overwrite reach the disk in any order", () => {
  expect(outcomes("a".repeat(8_192), "b".repeat(8_192), 1)).toEqual([
    "4096a4096b",
    "4096b4096a",
    "8192a",
    "8192b",
  ]);
});

test("a file that is emptied and written again is old, empty or new, and new after the commit", () => {
  const rewrite = (journal: Journal, inode: FileData) => {
    journal.add(0, { kind: "truncate", inode, size: 0, cut: { end: 0, uncut: [] } });
    journal.add(0, { kind: "allocate", inode, data: inode.latest.copy() });
  };
  expect(outcomes("old one", "new", 4, rewrite)).toEqual(["", "new", "old one"]);
  expect(outcomes("old one", "new", 5, rewrite)).toEqual(["new"]);
  expect(outcomes("old one", "new", 29, rewrite, "xfs")).toEqual(["", "new", "old one"]);
  expect(outcomes("old one", "new", 30, rewrite, "xfs")).toEqual(["new"]);
});

/**
 * A file is overwritten and renamed over another one, which sends its data to the disk. It is then overwritten again and synced.
 * On ext4, that `fdatasync` needs no new block, so the rename stays uncommitted with its older data.
 */
function syncedAfterRename() {
  const journal = new Journal(rulesOf("ext4"));
  const inode = new FileData(Buffer.alloc(3 * 4_096, "."));
  const write = (text: string, position: number) => {
    inode.write(Buffer.from(text), position);
    journal.wrote(0, inode);
  };
  write("older", 0);
  journal.add(0, { kind: "allocate", inode, data: inode.latest.copy() });
  journal.logged(inode, true);
  write("newer", 0);
  journal.sync(inode, "fdatasync");
  return { journal, inode, write, durable: () => String(inode.durable.bytes(0, 5)) };
}

test("the commit of a rename does not undo a later sync", () => {
  const { journal, durable } = syncedAfterRename();
  journal.advance(5 * SECOND);
  expect(durable()).toBe("newer");
});

test("a power loss before the commit of a rename does not undo a later sync", () => {
  for (let seed = 0; seed < 50; seed++) {
    const { journal, durable } = syncedAfterRename();
    journal.losePower("drawn", createGenerator(seed, "test"), createGenerator(seed, "extra"));
    expect(durable()).toBe("newer");
  }
});

test("a sync of another page does not bring back the data of a rename", () => {
  const { journal, inode, write, durable } = syncedAfterRename();
  write("synced", 4_096);
  write("dirty", 8_192);
  journal.endSync(journal.beginSync(inode, "fdatasync", [4_096, 8_192]));
  expect(durable()).toBe("newer");
});

test("an older sync that ends last does not bring its page back", () => {
  const { journal, inode, write, durable } = syncedAfterRename();
  const syncs = ["first", "later"].map((text) => {
    write(text, 0);
    return journal.beginSync(inode, "fdatasync", [0, Infinity]);
  });
  write("dirty", 0);
  for (const sync of syncs.reverse()) journal.endSync(sync);
  expect(durable()).toBe("later");
});
