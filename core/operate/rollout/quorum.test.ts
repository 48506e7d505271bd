import { describe, expect, test } from "vitest";
import { MINUTE, SECOND } from "../../kernel/index.js";
import type { MemberStatus } from "../status/index.js";
import { FakeHosts, rebooted } from "./testing/hosts.js";

const POLICY = { blockedAfter: 2 * MINUTE, poll: 4 * SECOND };

function afflict(world: FakeHosts, host: string, change: Partial<MemberStatus>): void {
  const etcd: MemberStatus = { id: host, role: "follower", term: 2, voters: world.voters };
  world.host(host).overrides = { etcd: { ...etcd, ...change } };
}

const TROUBLES: readonly [string, Partial<MemberStatus>, string][] = [
  ["has an alarm", { alarms: ["NOSPACE"] }, "etcd has the alarm NOSPACE"],
  ["lags", { trouble: "behind" }, "h3 is behind"],
  ["fails a read", { trouble: "no-read" }, "h3 fails a linearizable read"],
  ["cannot be asked", { role: "unknown" }, "h3 cannot be asked"],
];

describe.each(TROUBLES)("a member that %s", (_, change, detail) => {
  test("keeps any installation from beginning", () => {
    const world = new FakeHosts(3);
    afflict(world, "h3", change);
    expect(world.start(POLICY).finish().detail).toContain(detail);
    expect(world.writes.filter((write) => !write.endsWith("claim"))).toEqual([]);
  });

  test("keeps a host that is installed from rebooting", () => {
    const world = new FakeHosts(3);
    world.after(5 * SECOND, () => afflict(world, "h3", change));
    const ended = world.start(POLICY).finish();
    expect(ended).toMatchObject({ outcome: "halted", cause: "blocked", host: "h2" });
    expect(ended.detail).toContain(detail);
    expect([rebooted(world), world.host("h2").next]).toEqual(["", "A"]);
  });

  test("delays the rollout until it recovers", () => {
    const world = new FakeHosts(3);
    world.after(5 * SECOND, () => afflict(world, "h3", change));
    world.after(MINUTE, () => Object.assign(world.host("h3"), { overrides: {} }));
    expect(world.start(POLICY).finish().outcome).toBe("done");
    expect(world.reboots[0]?.at).toBeGreaterThan(MINUTE);
  });
});

test("five members can spare a host beside one that lags, but none during an alarm", () => {
  const rebootsWith = (change: Partial<MemberStatus>): string => {
    const world = new FakeHosts(5);
    afflict(world, "h5", change);
    world.start(POLICY, { observed: ["h5"] }).finish();
    return rebooted(world);
  };
  expect(rebootsWith({ trouble: "behind" })).toBe("h2 h3 h4 h1");
  expect(rebootsWith({ alarms: ["CORRUPT"] })).toBe("");
});

test("members that cannot be asked reboot only if the policy doesn't keep the quorum", () => {
  const world = new FakeHosts(3);
  for (const { name } of world.hosts) afflict(world, name, { role: "unknown", voters: null });
  expect(world.start(POLICY).finish().detail).toBe("the members of etcd are unknown");
  expect(rebooted(world)).toBe("");
  expect(world.start({ ...POLICY, keepsQuorum: false }).finish().outcome).toBe("done");
});
