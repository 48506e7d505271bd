import { expect, test } from "vitest";
import type { LogData } from "../../../../models/etcd/index.js";
import type { Entry } from "../../../../models/raft/index.js";
import { RequestNumbers } from "./requests.js";

function sync(member: number, request: number): LogData {
  return { kind: "v2-sync", origin: { member, request }, cutoff: 0 };
}

function entryWith(data: LogData): Entry<LogData> {
  return { type: "EntryNormal", index: 1, term: 1, data, typePresent: true, payloadBytes: 0 };
}

test("two requests of a member never have the same number", () => {
  const numbers = new RequestNumbers();
  expect(numbers.add(entryWith(sync(1, 7)))).toBeNull();
  expect(numbers.add(entryWith(sync(2, 7)))).toBeNull();
  expect(numbers.add(entryWith(sync(1, 7)))).toContain("number 7 of member 1");
});

test("a proposal that the network delivered twice is one request", () => {
  const numbers = new RequestNumbers();
  const request = sync(1, 7);
  expect(numbers.add(entryWith(request))).toBeNull();
  expect(numbers.add(entryWith(request))).toBeNull();
});

test("a member that lost its disk may begin again", () => {
  const numbers = new RequestNumbers();
  numbers.add(entryWith(sync(1, 7)));
  numbers.forget(1);
  expect(numbers.add(entryWith(sync(1, 7)))).toBeNull();
});
