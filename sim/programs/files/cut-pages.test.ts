import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import type { FileSystem } from "../../scenario/index.js";
import { simulated, WAIT_MS } from "./testing/sequences.js";

const { at } = scratch();

/** What power losses leave of the file `b`, which begins with 5,000 bytes. */
function outcomes(type: FileSystem, text: string): string[] {
  const all = Array.from({ length: 150 }, (_, seed) =>
    simulated(at("files"), type, text.split(", "), seed),
  );
  return [...new Set(all.map((files) => /b=(\S*)/.exec(files)?.[1] ?? "missing"))].sort();
}

const waits = (seconds: number): string =>
  Array((seconds * 1_000) / WAIT_MS)
    .fill("wait")
    .join(", ");

// A real image has left each of these.
test.each([
  ["xfs", "truncate b 3000, dsync b 4096", "4096b10B"],
  ["xfs", "truncate b 3000, truncate b 10, dsync b 4096", "4096b10C"],
  ["xfs", "overwrite b 10, truncate b 3000, dsync b 4096", "4096b10C"],
  ["xfs", "truncate b 3000, append b 3000, dsync b 4096", "4096b10C1894B"],
  ["xfs", "write b 3000, truncate b 3000, dsync b 4096, overwrite b 3000", "3000A1096_10C"],
  ["xfs", "truncate b 10, append b 6000, truncate b 6000, overwrite b 3000", "10b4086B904b"],
  ["ext4", "truncate b 3000, overwrite b 10, fsync ., overwrite b 10", "10B2990b"],
  ["ext4", "truncate b 3000, overwrite b 6000, fsync ., overwrite b 10", "4096B"],
  ["ext4", "truncate b 6000, overwrite b 6000, fsync ., overwrite b 6000", "4096b1904B"],
  ["ext4", "truncate b 3000, overwrite b 10, dsync b 4096, overwrite b 10", "10B2990b1096_10C"],
  [
    "ext4",
    "truncate b 3000, fsync b, overwrite b 10, dsync b 4096, overwrite b 10",
    "10C2990b1096_10D",
  ],
] as const)("on %s, %s can leave %s", (type, text, outcome) => {
  expect(outcomes(type, text)).toContain(outcome);
});

test.each([
  ["ext4", "truncate b 3000, dsync b 4096", "3000b1096_10B"],
  ["xfs", "truncate b 3000, fsync b, dsync b 4096", "3000b1096_10C"],
  ["xfs", "truncate b 3000, dsync b 4096, fdatasync b", "3000b1096_10B"],
  ["xfs", "truncate b 3000, dsync b 0, dsync b 4096", "10B2990b1096_10C"],
  ["xfs", "truncate b 10, truncate b 3000, dsync b 4096", "10b4086_10C"],
  ["xfs", "truncate b 3000, truncate b 0, dsync b 4096", "4096_10C"],
] as const)("on %s, no bytes that were cut off come back after %s", (type, text, outcome) => {
  expect(outcomes(type, text)).toEqual([outcome]);
});

test("on XFS, the kernel writes the zeros of a cut within 30 s", () => {
  const after = (seconds: number) =>
    outcomes("xfs", `truncate b 3000, dsync b 4096, ${waits(seconds)}`);
  expect(after(29)).toEqual(["3000b1096_10B", "4096b10B"]);
  expect(after(30)).toEqual(["3000b1096_10B"]);
});

test("on XFS, the size of a cut file does not grow over the old bytes without a sync", () => {
  expect(outcomes("xfs", "truncate b 3000, fsync ., append a 6000, fsync a")).toEqual(["3000b"]);
});

test("on ext4, the page of a commit does not replace the data of a later rename", () => {
  const renamed = "overwrite b 10, rename b a, rename a b";
  const text = `truncate b 3000, overwrite b 10, fsync ., ${renamed}, ${waits(6)}`;
  expect(outcomes("ext4", text)).toContain("10D2990b");
  expect(outcomes("ext4", text)).not.toContain("10B2990b");
});

test("on ext4, data that follows an emptying never lands in the blocks from before it", () => {
  const mixed = outcomes("ext4", "truncate b 3000, write b 10").filter((each) => /B.*b/.test(each));
  expect(mixed).toEqual([]);
});
