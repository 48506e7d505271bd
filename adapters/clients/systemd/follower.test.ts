import { Subject } from "rxjs";
import { expect, test } from "vitest";
import type { BusSignal } from "./bus.js";
import { UnitFollower } from "./follower.js";

/** What a follower of `a.service` reports for these signals, each as its member and body. */
function reports(...signals: (readonly [string, ...unknown[]])[]): string[] {
  const bus = new Subject<BusSignal>();
  const follower = new UnitFollower(bus, () => new Promise(() => {}));
  const told: string[] = [];
  follower.changes.subscribe(({ activeState }) => told.push(activeState));
  follower.failures.subscribe(({ what, result }) => told.push(`${what}: ${result}`));
  follower.follow("a.service");
  follower.awaitJob("a.service", "start");
  const path = "/org/freedesktop/systemd1/unit/a_2eservice";
  for (const [member, ...body] of signals)
    bus.next({ sender: "", path, interface: "", member, body });
  return told;
}

const state = (value: string) =>
  [
    "PropertiesChanged",
    "org.freedesktop.systemd1.Unit",
    { ActiveState: { value }, SubState: { value } },
  ] as const;
const result = (value: string) =>
  ["PropertiesChanged", "org.freedesktop.systemd1.Service", { Result: { value } }] as const;
const job = (unit: string, end: string) => ["JobRemoved", 7, "/job/7", unit, end] as const;

test("states and results are reported even if they have passed before they can be read", () => {
  const told = reports(
    state("active"),
    result("signal"),
    result("signal"),
    state("failed"),
    state("activating"),
  );
  expect(told).toEqual(["active", "run: signal", "failed", "activating"]);
});

test("the states that a unit passes during a reload are not reported", () => {
  expect(
    reports(["Reloading", true], state("inactive"), ["Reloading", false], state("active")),
  ).toEqual(["active"]);
});

test("only the job that was queued here is reported, and only if it fails", () => {
  const replaced = job("a.service", "canceled");
  expect(reports(job("b.service", "failed"), replaced, job("a.service", "dependency"))).toEqual([
    "start: dependency",
  ]);
  expect(reports(job("a.service", "done"), job("a.service", "failed"))).toEqual([]);
});
