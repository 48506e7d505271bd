import { expect, test } from "vitest";
import { MINUTE } from "../../kernel/index.js";
import { FakeHosts, rebooted, versions } from "./testing/hosts.js";

const LOCKED = { inhibitors: ["backup (nightly)"] };

test("a host reboots once its inhibitor lock is released", () => {
  const world = new FakeHosts(3);
  world.host("h2").overrides = LOCKED;
  world.after(5 * MINUTE, () => {
    world.host("h2").overrides = {};
  });
  expect(world.start().finish().outcome).toBe("done");
  expect(world.reboots[0]?.at).toBeGreaterThan(5 * MINUTE);
});

test("a lock that stays halts the rollout, disarms the host, and bars no release", () => {
  const world = new FakeHosts(3);
  const host = world.host("h2");
  host.overrides = LOCKED;
  expect(world.start().finish()).toMatchObject({
    cause: "blocked",
    host: "h2",
    detail: "backup (nightly) inhibits its reboot",
  });
  expect([rebooted(world), host.next, host.note]).toEqual(["", "A", null]);
});

test("a lock delays a way back, but can't prevent it", () => {
  const world = new FakeHosts(3);
  world.start().finish();
  world.host("h2").overrides = LOCKED;
  const began = world.now;
  expect(world.start({ blockedAfter: MINUTE }, { back: true }).finish().outcome).toBe("done");
  expect(versions(world)).toBe("1 1 1");
  expect(world.reboots.findLast(({ host }) => host === "h2")?.at).toBeGreaterThan(
    began + 5 * MINUTE,
  );
});

test("a plain reboot that ends in an older release is not done", () => {
  const world = new FakeHosts(3);
  const host = world.host("h2");
  host.overrides = { needsReboot: true };
  const { bootId } = world.status(host);
  const status = world.status.bind(world);
  world.status = (each) => {
    const seen = status(each);
    return each === host && seen.bootId !== bootId ? { ...seen, version: "0" } : seen;
  };
  expect(world.start({}, { version: "" }).finish()).toMatchObject({
    cause: "fell-back",
    host: "h2",
  });
});
