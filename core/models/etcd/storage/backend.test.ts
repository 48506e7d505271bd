import { expect, test } from "vitest";
import { MILLISECOND, MINUTE } from "../../../kernel/index.js";
import type { Row } from "../mvcc/index.js";
import { addRows, bytesInUse, createBackendSize, defragment, fileBytes } from "./backend.js";

const PAGE = 4096;

/** The row of the `i`-th put of a value of `bytes`. */
function rowOf(i: number, bytes: number): Row {
  const key = `k${i % 50}`;
  const version = 1 + Math.floor(i / 50);
  const kv = { key, createRevision: 2, modRevision: i + 2, version, value: "x".repeat(bytes) };
  return { main: i + 2, sub: 0, key, kv: { ...kv, lease: "" } };
}

/** Pages of etcd 3.4.23 after so many puts, 110 ms apart, so that each has a commit of its own. */
test.each([
  { puts: 60, bytes: 100_000, pages: 1583 },
  { puts: 80, bytes: 1000, pages: 47 },
  { puts: 60, bytes: 300, pages: 14 },
])("$puts values of $bytes bytes make a file of $pages pages, as in etcd", (expected) => {
  const size = createBackendSize();
  for (let i = 0; i < expected.puts; i++) {
    addRows(size, [rowOf(i, expected.bytes)], i * 110 * MILLISECOND);
  }
  expect(fileBytes(size, MINUTE) / PAGE).toBe(expected.pages);
});

test("rows count once they are committed, and a defragmentation removes free pages", () => {
  const size = createBackendSize();
  const empty = fileBytes(size, 0);
  const rows = Array.from({ length: 12 }, (_, i) => rowOf(i, 100_000));
  for (const row of rows) addRows(size, [row], row.main * 110 * MILLISECOND);
  const before = fileBytes(size, MINUTE);
  addRows(size, [rowOf(12, 100_000)], MINUTE);
  expect(fileBytes(size, MINUTE)).toBe(before);
  expect(fileBytes(size, 2 * MINUTE)).toBeGreaterThanOrEqual(before);
  expect(bytesInUse(size, 2 * MINUTE)).toBeLessThan(fileBytes(size, 2 * MINUTE));
  defragment(size, [], 2 * MINUTE);
  expect(fileBytes(size, 2 * MINUTE)).toBe(empty);
});
