import { expect, test } from "vitest";
import type { V2Request } from "../../../core/models/etcd/index.js";
import { Custody, DriverLock, EtcdShadow, type HeldUnit } from "./index.js";

const TARGET = "/_coreos.com/fleet/job/web.service/target";
const leave = (machine: string): V2Request => ({ op: "delete", key: TARGET, prevValue: machine });

function custodyOf(...hosts: string[]) {
  const clock = { nowMs: 0 };
  const held: HeldUnit[] = [];
  const custody = new Custody(
    hosts,
    (unit) => held.push(unit),
    () => clock.nowMs,
  );
  custody.note("h1", "m1", "registered");
  return { custody, clock, held };
}

test("a unit leaves a lost host only after its fence has stopped it", () => {
  const { custody, clock, held } = custodyOf("h1");
  custody.fenced("m1", 40_000);
  expect(custody.refuses(leave("m1"))).toBe(false);
  custody.note("h1", "m1", "lost");
  clock.nowMs = 39_000;
  expect(custody.refuses(leave("m1"))).toBe(true);
  expect(custody.refuses({ op: "put", key: TARGET, value: "m2", prevExist: false })).toBe(true);
  expect(held).toEqual([{ unit: "web.service", machine: "m1", host: "h1", forMs: 1_000 }]);
  clock.nowMs = 40_000;
  expect(custody.refuses(leave("m1"))).toBe(false);
  expect(custody.refuses({ op: "put", key: TARGET, value: "m2", prevExist: false })).toBe(false);
});

test("without a fence it stays until the host has registered again", () => {
  const { custody, clock } = custodyOf("h1");
  clock.nowMs = 1e9;
  const refusals = (["lost", "joining", "registered"] as const).map((phase) => {
    custody.note("h1", "m1", phase);
    return custody.refuses(leave("m1"));
  });
  expect(refusals).toEqual([true, true, false]);
});

test("the unit of a host that registers late is not scheduled anew, and nothing is reported", () => {
  const { custody, held } = custodyOf("h1", "h2");
  const etcd = custody.guard(new EtcdShadow(null, () => 0));
  const schedule: V2Request = { op: "put", key: TARGET, value: "m1", prevExist: false };
  custody.note("h2", "m2", "joining");
  etcd.call(leave("m2"), 1, () => {});
  custody.note("h2", "m2", "registered");
  expect(custody.refuses(schedule)).toBe(true);
  etcd.call(schedule, 1, () => {});
  expect(custody.refuses(schedule)).toBe(false);
  expect(held).toEqual([]);
});

test("an unknown machine keeps its units as long as it may be a host that was never reached", () => {
  expect(custodyOf("h1", "h2").custody.refuses(leave("m2"))).toBe(true);
  expect(custodyOf("h1").custody.refuses(leave("m2"))).toBe(false);
});

test("a second driver is refused while the first lives, and follows it when it has ended", async () => {
  const etcd = new EtcdShadow(null, () => 0);
  const [first, second] = [
    new DriverLock(etcd, "/f", "one", 5),
    new DriverLock(etcd, "/f", "two", 5),
  ];
  expect(await first.take(() => {})).toBeNull();
  expect(await second.take(() => {})).toBe("one");
  await first.release();
  expect(await second.take(() => {})).toBeNull();
  await second.release();
});

test("a driver whose lock has expired and was taken learns of it", async () => {
  let now = 0;
  const etcd = new EtcdShadow(null, () => now);
  const [first, second] = [
    new DriverLock(etcd, "/f", "one", 5),
    new DriverLock(etcd, "/f", "two", 5),
  ];
  let lost = (_: string): void => {};
  const holder = new Promise((resolve) => {
    lost = resolve;
  });
  await first.take(lost);
  now = 7_000_000;
  expect(await second.take(() => {})).toBeNull();
  expect(await holder).toBe("two");
  await second.release();
});
