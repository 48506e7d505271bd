import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { inventoryBytesMax } from "../../inventory/formats.js";
import { readInput } from "./input-file.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-input-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("a file is read up to its limit, and refused by its size beyond it", () => {
  const path = join(folder, "hosts.csv");
  writeFileSync(path, "name\n");
  expect(readInput(path, () => 5).toString()).toBe("name\n");
  truncateSync(path, 600_000_000);
  expect(() => readInput(path, inventoryBytesMax)).toThrow(
    "has 600 MB, and may have at most 500 MB",
  );
});

test("YAML has a lower limit than JSON", () => {
  const path = join(folder, "cluster");
  writeFileSync(path, "apiVersion: v1\n");
  truncateSync(path, 33_000_000);
  expect(() => readInput(path, inventoryBytesMax)).toThrow("at most 32 MB");
  writeFileSync(path, '{ "apiVersion": "v1"', { flag: "r+" });
  expect(readInput(path, inventoryBytesMax).length).toBe(33_000_000);
});

test("an input without an end is refused at the limit", () => {
  expect(() => readInput("/dev/zero", () => 2_000_000)).toThrow("has more than 2 MB");
});
