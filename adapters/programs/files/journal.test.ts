import { expect, test } from "vitest";
import { createGenerator, SECOND } from "../../../core/kernel/index.js";
import type { FileSystem } from "../../../sim/scenario/index.js";
import { FileData } from "./file-data.js";
import { rulesOf } from "./file-systems.js";
import { Journal } from "./journal.js";

/** All that a file can hold after a power loss, when it held `old` and `change` was done to it `seconds` ago. */
function outcomes(
  old: string,
  latest: string,
  seconds: number,
  change: (journal: Journal, inode: FileData) => void = () => {},
  fileSystem?: FileSystem,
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
  expect(
    outcomes(old, latest, 0, (journal) => journal.commit(journal.commitFor({}, true, "fsync"))),
  ).toHaveLength(3);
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
    journal.add(0, { kind: "truncate", inode, size: 0 });
    journal.add(0, { kind: "allocate", inode, data: inode.latest.copy() });
  };
  expect(outcomes("old one", "new", 4, rewrite)).toEqual(["", "new", "old one"]);
  expect(outcomes("old one", "new", 5, rewrite)).toEqual(["new"]);
  expect(outcomes("old one", "new", 5, rewrite, "ext4")).toEqual(["new"]);
  expect(outcomes("old one", "new", 29, rewrite, "xfs")).toEqual(["", "new", "old one"]);
  expect(outcomes("old one", "new", 30, rewrite, "xfs")).toEqual(["new"]);
});
