import { expect, test } from "vitest";
import { FakeHosts, rebooted } from "./testing/hosts.js";

test("a mark without an effect halts the rollout before the next host, and the next run too", () => {
  const world = new FakeHosts(3);
  const status = world.status.bind(world);
  world.status = (host) => {
    if (host.booted === "B") host.next = "A";
    return status(host);
  };
  const halt = { outcome: "halted", detail: expect.stringContaining("next boot would start 1") };
  expect(world.start().finish()).toMatchObject(halt);
  expect(world.start().finish()).toMatchObject(halt);
  expect(rebooted(world)).toBe("h2");
});

test.each([
  ["1", "halted"],
  ["3", "done"],
])("if somebody has armed %s on a host that runs 2, a rollout is %s", (version, outcome) => {
  const world = new FakeHosts(3);
  world.start().finish();
  Object.assign(world.host("h2"), { next: "A", versions: { A: version, B: "2" } });
  expect(world.start().finish().outcome).toBe(outcome);
});
