import { expect, test } from "vitest";
import type { Compare, V3Write } from "../api/index.js";
import { requestBytes } from "./request-size.js";

const LIMIT = 1.5 * 1024 * 1024;
const put = (value: string): V3Write & { readonly op: "kv-put" } => ({
  op: "kv-put",
  key: "a",
  value,
});

/** For each request the longest value that etcd 3.4.23 accepted; one byte more was `request is too large`. */
test("requests have the length of etcd's encoding", () => {
  const bytes = (write: V3Write) => requestBytes(write, null, "b5179d13d0285315");
  const value = (length: number) => "x".repeat(length);
  const compare = (target: Compare["target"]): Compare => ({ key: "a", result: "equal", target });
  expect(bytes(put(value(1_572_840)))).toBe(LIMIT);
  expect(bytes({ ...put(value(1_572_831)), key: "abcdefgh", prevKv: true })).toBe(LIMIT);
  const version = compare({ field: "version", operand: 0 });
  const failure = [put(value(1_572_825))];
  expect(bytes({ op: "kv-txn", compare: [version], success: [], failure })).toBe(LIMIT);
  const equal = compare({ field: "value", operand: value(1_572_815) });
  const success = [{ op: "kv-range", key: "a", limit: 1 } as const];
  const other = [{ ...put("q"), key: "b" }];
  expect(bytes({ op: "kv-txn", compare: [equal], success, failure: other })).toBe(LIMIT);
});
