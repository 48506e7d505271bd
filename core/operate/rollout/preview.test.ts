import { expect, test } from "vitest";
import { HOUR } from "../../kernel/index.js";
import { DEFAULT_DRIVER_POLICY } from "./config.js";
import { preview } from "./preview.js";
import { FakeHosts, rebooted } from "./testing/hosts.js";

test("the steps name each host's wave, in the order in which the driver then goes", () => {
  const world = new FakeHosts(3);
  const waves = [
    { at: 0, share: 1_000_000, machines: ["h3"] },
    { at: HOUR, share: 1_000_000 },
  ];
  const looks = world.hosts.map((host) => ({
    reading: { name: host.name, status: world.status(host) },
    claim: null,
    note: null,
  }));
  const { hosts } = preview(looks, {
    driver: "d",
    version: "2",
    epoch: 0,
    retry: false,
    rehearsed: [],
    hosts: ["h1", "h2", "h3"],
    policy: { ...DEFAULT_DRIVER_POLICY, waves },
  });
  expect(hosts.map(({ steps }) => steps.split(":")[0])).toEqual(["wave 1", "wave 2", "wave 2"]);
  world.start({ waves }).finish();
  expect(hosts.map(({ host }) => host).join(" ")).toBe(rebooted(world));
});
