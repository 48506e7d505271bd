import { expect, test } from "vitest";
import { runsElsewhere, unbalanced } from "./placement.js";
import { parseNeeds, type RegisteredUnit, type Registry } from "./registry.js";

function unit(name: string, machine: string, options = "", reports = {}): RegisteredUnit {
  const text = `[Service]\nExecStart=/a\n[X-Fleet]\n${options}`;
  return {
    name,
    hash: "",
    text,
    targetState: "launched",
    machine,
    heartbeat: machine,
    reports: new Map(Object.entries(reports)),
    details: new Map(),
    needs: parseNeeds(name, text),
  };
}

function registry(...units: readonly RegisteredUnit[]): Registry {
  const machines = ["one", "two"].map((id) => ({ id, metadata: new Map(), createdIndex: 1 }));
  return {
    units: new Map(units.map((each) => [each.name, each])),
    machines: new Map(machines.map((machine) => [machine.id, machine])),
    leader: "one",
    leaseIndex: 1,
    withoutFile: [],
  };
}

test("a unit that starts or stops on another machine still runs there", () => {
  const states = ["active", "activating", "deactivating", "reloading", "inactive", "failed"];
  const busy = states.filter(
    (state) => runsElsewhere(unit("a.service", "one", "", { two: state }), "one") !== null,
  );
  expect(busy).toEqual(["active", "activating", "deactivating", "reloading"]);
  expect(runsElsewhere(unit("a.service", "one", "", { one: "active" }), "one")).toBeNull();
});

test("the load is uneven if a unit can move to a machine with two fewer", () => {
  const [a, b] = [unit("a.service", "one"), unit("b.service", "one")];
  expect(unbalanced(registry(a, b))).toBe("a.service");
  expect(unbalanced(registry(a))).toBeNull();
  expect(unbalanced(registry(a, b, unit("c.service", "two")))).toBeNull();
});

test("the load stays uneven if no unit can move", () => {
  const pinned = ["a", "b"].map((name) => unit(`${name}.service`, "one", "MachineID=one"));
  expect(unbalanced(registry(...pinned))).toBeNull();
  const peers = [unit("a.service", "one"), unit("b.service", "one", "MachineOf=a.service")];
  expect(unbalanced(registry(...peers))).toBeNull();
});
