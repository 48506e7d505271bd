import { expect, test } from "vitest";
import { SECOND } from "../../kernel/index.js";
import type { DriverPolicy } from "./config.js";
import { FakeHosts, rebooted, versions } from "./testing/hosts.js";

const UNSET = [{ command: "unset", where: "host" }] as const;
const POLICY: Partial<DriverPolicy> = {
  before: [{ command: "set", where: "host" }],
  after: UNSET,
  gates: [{ kind: "command", command: "ceph health" }],
  healthyWithin: 40 * SECOND,
  poll: 4 * SECOND,
};
const FIXED = {
  ...POLICY,
  booted: UNSET,
  groups: [{ name: "osd", machines: ["h1", "h2", "h3"], min: 2 }],
};

/** Hosts whose gates all fail while a flag of the cluster is set. */
function ceph({ isReleaseBad = false } = {}): FakeHosts {
  const world = new FakeHosts(3);
  let isSet = false;
  world.hook = (_, command) => {
    isSet = command === "set";
    return "";
  };
  world.gate = (host) => {
    if (isReleaseBad && world.status(host).version === "2") return "1 osd down";
    return isSet ? "noout is set" : "";
  };
  return world;
}

test("a flag of `before` doesn't bar the release, and the advised fix needs no retry", () => {
  const world = ceph();
  expect(world.start(POLICY).finish()).toMatchObject({
    cause: "hook",
    host: "h2",
    detail: expect.stringContaining("reboot.booted"),
  });
  expect([versions(world), world.gate(world.host("h1"))]).toEqual(["1 1 1", ""]);
  expect(world.start(FIXED).finish().outcome).toBe("done");
  expect(versions(world)).toBe("2 2 2");
});

test.each([
  ["without", POLICY],
  ["with", FIXED],
])("a bad release is barred %s `booted`, and the flag is cleared", (_, policy) => {
  const world = ceph({ isReleaseBad: true });
  expect(world.start(policy).finish().cause).toBe("unhealthy");
  expect([versions(world), world.gate(world.host("h1"))]).toEqual(["1 1 1", ""]);
  expect(world.host("h2").note?.failure?.cause).toBe("unhealthy");
});

test("the flag is no failure of a host that is done", () => {
  const world = ceph();
  world.start(FIXED, { observed: ["h1", "h3"] }).finish();
  expect(world.start(POLICY).finish()).toMatchObject({
    cause: "blocked",
    detail: expect.stringContaining("after reboot.before of h3"),
  });
  expect(rebooted(world)).toBe("h2");
});

test("the flag doesn't block the way back", () => {
  const world = ceph();
  world.start(FIXED).finish();
  expect(world.start(FIXED, { back: true }).finish().outcome).toBe("done");
  expect(versions(world)).toBe("1 1 1");
});

test("wherever a driver is killed, the flag bars no release", () => {
  const whole = ceph().start(FIXED);
  whole.finish();
  for (let lifetime = 1; lifetime < whole.stimuli; lifetime++) {
    const world = ceph();
    const first = Object.assign(world.start(FIXED), { lifetime });
    world.runUntil(() => first.stimuli >= lifetime);
    expect(world.start(FIXED).finish(), `killed after ${lifetime}`).toMatchObject({
      outcome: "done",
      detail: "",
    });
  }
});

test("`before` may stop a service that the boot starts again", () => {
  const world = new FakeHosts(3);
  world.gate = ({ name, boots }) =>
    boots === 0 && world.writes.includes(`${name} set`) ? "it is stopped" : "";
  expect(world.start(POLICY).finish().outcome).toBe("done");
});

test("a command of `booted` is tried again, and fails the release as a gate does", () => {
  const world = new FakeHosts(3);
  world.hook = (host) => (world.status(host).version === "2" ? "no such library" : "");
  expect(world.start({ booted: UNSET, healthyWithin: 10 * SECOND }).finish()).toMatchObject({
    cause: "unhealthy",
    detail: "the command `unset` of reboot.booted failed: no such library",
  });
  expect(versions(world)).toBe("1 1 1");
  expect(world.writes.filter((write) => write === "h2 unset").length).toBeGreaterThan(2);
  expect(world.writes.lastIndexOf("h2 unset")).toBeGreaterThan(
    world.writes.lastIndexOf("h2 reboot"),
  );
});
