import { expect, test } from "vitest";
import { Disk } from "./disk.js";

test("a new slot boots once, and the old one from then on", () => {
  const disk = new Disk("1.0.0");
  disk.beginWrite("USR-A", "2.0.0");
  disk.install("USR-A");
  expect(disk.boot()).toEqual({ slot: "USR-B", version: "2.0.0" });
  expect(disk.boot()).toEqual({ slot: "USR-A", version: "1.0.0" });
  expect(disk.hasFailed("USR-A")).toBe(true);
  expect(disk.boot()).toEqual({ slot: "USR-A", version: "1.0.0" });
});

test("a new slot that was marked good keeps booting", () => {
  const disk = new Disk("1.0.0");
  disk.beginWrite("USR-A", "2.0.0");
  disk.install("USR-A");
  disk.boot();
  disk.markGood("USR-B");
  expect([disk.boot(), disk.boot()].map((loaded) => loaded?.slot)).toEqual(["USR-B", "USR-B"]);
  expect(disk.hasFailed("USR-B")).toBe(false);
});

test("a slot that differs from what was written is described", () => {
  const disk = new Disk("1.0.0");
  const [a, b] = disk.view();
  expect(disk.difference(disk.view())).toBeNull();
  if (a === undefined || b === undefined) throw new Error("a disk has two slots");
  expect(disk.difference([{ ...a, tries: 1 }, b])).toBe("tries of USR-A is 1, not 0");
});
