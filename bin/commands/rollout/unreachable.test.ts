import { expect, test } from "vitest";
import { DEFAULT_DRIVER_POLICY, type HostLook } from "../../../core/operate/rollout/index.js";
import { FakeHosts } from "../../../core/operate/rollout/testing/hosts.js";
import { withoutUnreachable } from "./unreachable.js";

test("a silent host is left out, unless another driver may have rebooted it", () => {
  const world = new FakeHosts(3);
  const config = {
    driver: "d",
    hosts: ["h1", "h2", "h3"],
    observed: ["h3"],
    version: "2",
    policy: DEFAULT_DRIVER_POLICY,
    epoch: 0,
    retry: false,
    rehearsed: [],
  };
  const host = world.host("h1");
  const looks = (): HostLook[] => [
    { reading: { name: "h1", status: world.status(host) }, claim: host.claim, note: null },
    { reading: { name: "h2", status: null, error: "no route" }, claim: null, note: null },
  ];
  expect(withoutUnreachable(config, looks())).toMatchObject({
    observed: ["h3", "h2"],
    unreachable: ["h2"],
  });
  world.start();
  world.runUntil(() => world.reboots.length > 0);
  expect(withoutUnreachable(config, looks())).toBe(config);
});
