import { expect, test } from "vitest";
import { etcdMethods, withoutZeros } from "./index.js";

test("fields with a zero value are not sent, but messages and members of a oneof are", () => {
  const kv = { key: Buffer.from("a"), value: Buffer.alloc(0), version: "1", lease: "0" };
  const range = { header: {}, kvs: [kv], more: false, count: "1" };
  expect(withoutZeros(range, "etcdserverpb.RangeResponse")).toEqual({
    header: {},
    kvs: [{ key: Buffer.from("a"), version: "1" }],
    count: "1",
  });
  const event = { type: "PUT", kv };
  expect(withoutZeros({ events: [event] }, "etcdserverpb.WatchResponse")).toEqual({
    events: [{ kv: { key: Buffer.from("a"), version: "1" } }],
  });
  const compare = { target: "VALUE", value: Buffer.alloc(0) };
  expect(withoutZeros(compare, "etcdserverpb.Compare")).toEqual(compare);
  expect(withoutZeros({ name: "0", ID: "0" }, "etcdserverpb.Member")).toEqual({ name: "0" });
});

test("an empty value takes no bytes", () => {
  const message = { kvs: [{ key: Buffer.from("a"), value: Buffer.alloc(0) }] };
  const bytes = etcdMethods()
    .get("/etcdserverpb.KV/Range")
    ?.responseSerialize(withoutZeros(message, "etcdserverpb.RangeResponse"));
  expect(bytes?.toString("hex")).toBe("12030a0161");
});
