import { expect, test } from "vitest";
import { DAY, MINUTE, SECOND } from "../../kernel/index.js";
import type { HostStatus } from "../status/index.js";
import { idle } from "../status/testing/statuses.js";
import { isIgnored, lostFrom, withKnownPackages } from "./baseline.js";
import { DEFAULT_DRIVER_POLICY } from "./config.js";
import { FakeHosts, packageHosts, rebooted, versions } from "./testing/hosts.js";

const ALL = [
  "shop.service",
  "backup.timer",
  "program worker in app.service",
  "mount /srv",
  "port 443/tcp on ::",
  "port 53/udp on ::",
  "address 10.0.0.2/24",
  "route default",
];
const PLAIN = { version: "" };

const running = (required: readonly string[], optional: readonly string[] = []) => ({
  baseline: { required, optional },
});

/** After its reboot, each host lacks these. */
function losing(...lost: readonly string[]): FakeHosts {
  const world = packageHosts(3);
  world.shows = ({ boots }) => running(ALL.filter((name) => boots === 0 || !lost.includes(name)));
  return world;
}

test.each(ALL)("a reboot that loses %s halts after one host", (name) => {
  const world = losing(name);
  expect(world.start({}, PLAIN).finish()).toMatchObject({
    outcome: "halted",
    cause: "unhealthy",
    detail: `${name} was up before the update, but not now`,
  });
  expect(rebooted(world)).toBe("h1");
});

test("what the policy ignores may be gone", () => {
  const policy = { ignored: ["sho*", "port 443"] };
  expect(losing("shop.service", "port 443/tcp on ::").start(policy, PLAIN).finish().outcome).toBe(
    "done",
  );
  expect(losing("mount /srv").start(policy, PLAIN).finish().outcome).toBe("halted");
});

test.each([
  [[], "done"],
  [["cups.service"], "halted"],
])("a service on demand may end, but with the failed units %j the rollout is %s", (failed, end) => {
  const world = packageHosts(2);
  world.shows = ({ boots }) =>
    boots === 0 ? running([], ["cups.service"]) : { ...running([]), failedUnits: failed };
  expect(world.start({}, PLAIN).finish().outcome).toBe(end);
});

const restarted = (hasCrashed: boolean) => ({
  ...running([]),
  restarted: [{ name: "shop.service", hasCrashed }],
});

test.each([
  ["on demand crashes", running([], ["shop.service"]), restarted(true), "h1"],
  ["on demand exits by design", running([], ["shop.service"]), restarted(false), "h1 h2"],
  ["that exited by design crashes", restarted(false), restarted(true), "h1"],
  ["crashes as it did before", restarted(true), restarted(true), "h1 h2"],
  ["that ran steadily keeps exiting", running(["shop.service"]), restarted(false), "h1"],
])("if a service %s, the rollout reboots only the right hosts", (_, before, after, hosts) => {
  const world = packageHosts(2);
  world.shows = ({ boots }) => (boots === 0 ? before : after);
  expect(world.start({}, PLAIN).finish().outcome).toBe(hosts === "h1" ? "halted" : "done");
  expect(rebooted(world)).toBe(hosts);
});

test("a service on demand must outlast its first look", () => {
  const world = packageHosts(2);
  world.shows = ({ boots, bootedAt }) =>
    boots > 0 && world.now - bootedAt > 4 * SECOND
      ? restarted(true)
      : running([], ["shop.service"]);
  expect(world.start({}, PLAIN).finish().cause).toBe("unhealthy");
});

test("a retry also expects what the host has got since its failure", () => {
  const world = losing("shop.service");
  world.start({}, PLAIN).finish();
  const host = world.host("h1");
  host.overrides = { ...host.overrides, needsReboot: true };
  world.shows = ({ boots }) => running(boots === 1 ? [...ALL, "new.service"] : ALL);
  expect(world.start({}, { ...PLAIN, retry: true }).finish().detail).toMatch(/^new.service was up/);
});

test("a service may be slow to start, but not crash at once", () => {
  const runsFrom = (from: number, until: number) => {
    const world = packageHosts(2);
    world.shows = ({ boots, bootedAt }) => {
      const uptime = world.now - bootedAt;
      return running(boots === 0 || (uptime >= from && uptime < until) ? ALL : []);
    };
    return [world.start({}, PLAIN).finish().outcome, rebooted(world)];
  };
  expect(runsFrom(3 * MINUTE, Infinity)).toEqual(["done", "h1 h2"]);
  expect(runsFrom(0, 4 * SECOND)).toEqual(["halted", "h1"]);
});

test("a host that keeps rebooting has failed", () => {
  const world = losing();
  const host = world.host("h1");
  const crash = (): void => {
    if (host.boots > 0 && host.isUp && world.now - host.bootedAt > 3 * SECOND) world.reset(host);
    world.after(SECOND, crash);
  };
  crash();
  expect(world.start({}, PLAIN).finish()).toMatchObject({ host: "h1", outcome: "halted" });
  expect(host.boots).toBeLessThan(8);
});

test("a release that loses a service is taken back", () => {
  const world = new FakeHosts(3);
  world.shows = (host) => running(host.versions[host.booted] === "2" ? [] : ALL);
  expect(world.start().finish().cause).toBe("unhealthy");
  expect([rebooted(world), versions(world)]).toEqual(["h2 h2", "1 1 1"]);
});

test("the next driver, and a retry, judge by the first baseline", () => {
  const world = losing("shop.service");
  const first = world.start({}, PLAIN);
  world.runUntil(() => world.reboots.length > 0);
  first.lifetime = 0;
  expect(world.start({}, PLAIN).finish().cause).toBe("unhealthy");
  expect(world.start({}, { ...PLAIN, retry: true }).finish().cause).toBe("unhealthy");
  expect(rebooted(world)).toBe("h1");
  world.shows = () => running(ALL);
  expect(world.start({}, { ...PLAIN, retry: true }).finish().outcome).toBe("done");
});

test("a host that is done is still judged, but not a month later", () => {
  const world = packageHosts(3);
  world.shows = ({ boots, bootedAt }) =>
    running(boots > 0 && world.now - bootedAt > 5 * MINUTE ? [] : ALL);
  expect(world.start({ soak: 10 * MINUTE }, PLAIN).finish().cause).toBe("failed-late");
  expect(rebooted(world)).toBe("h1");

  const calm = losing();
  calm.start({}, PLAIN).finish();
  calm.shows = () => running([]);
  expect(calm.start({}, { ...PLAIN, epoch: 30 * DAY }).finish().outcome).toBe("done");
});

test("a baseline that cannot be read is not a healthy one", () => {
  const unread = { unread: { baseline: "no bus" } };
  const before = packageHosts(1);
  before.shows = () => unread;
  expect(before.start({}, PLAIN).finish().outcome).toBe("halted");
  expect(rebooted(before)).toBe("");

  const after = packageHosts(2);
  after.shows = ({ boots }) => (boots === 0 ? running(ALL) : unread);
  expect(after.start({}, PLAIN).finish().outcome).toBe("halted");
  expect(rebooted(after)).toBe("h1");
});

test.each([
  [true, "done"],
  [false, "halted"],
])("what before stops may wait for after; if that starts it is %s, it is %s", (starts, end) => {
  const world = packageHosts(2);
  const stopped = new Set<string>();
  world.hook = ({ name }, command) => {
    if (command === "stop") stopped.add(name);
    else if (starts) world.after(20 * SECOND, () => stopped.delete(name));
    return "";
  };
  world.shows = ({ name }) => running(stopped.has(name) ? [] : ALL);
  const hooks = {
    before: [{ where: "host", command: "stop" }],
    after: [{ where: "host", command: "start" }],
  } as const;
  expect(world.start(hooks, PLAIN).finish().outcome).toBe(end);
  expect(rebooted(world)).toBe(starts ? "h1 h2" : "h1");
});

test.each([
  ["port 53/udp", "port 53/udp on ::", true],
  ["port 53/tcp", "port 53/udp on ::", false],
  ["port 5", "port 53/udp on ::", false],
  ["app.service", "program worker in app.service", true],
  ["route *", "route default", true],
])("whether the policy's %s covers %s is %s", (pattern, name, covers) => {
  expect(isIgnored({ ...DEFAULT_DRIVER_POLICY, ignored: [pattern] }, name)).toBe(covers);
});

function statusWith(more: Partial<HostStatus>): HostStatus {
  const { status } = idle("h1", more);
  if (status === null) throw new Error("an idle host has a status");
  return status;
}

const local = (port: number): string => `port ${port}/tcp on 127.0.0.1`;

test.each([
  ["a random port has another number", [443, 5432, 9427], [40_000], "done"],
  ["a random port has a high number", [443, 5432], [40_000, 50_000], "done"],
  ["a port in the range has no successor", [443, 9427], [40_000], "halted"],
  ["the new port succeeds one that is known to be random", [443, 17_311], [50_000], "halted"],
  ["a port below the range is gone", [5432, 9427, 17_311], [40_000], "halted"],
])(
  "with a wide range of random ports, if %s, the rollout ends as expected",
  (_, low, high, end) => {
    const world = packageHosts(2);
    const listening = (required: number[], optional: number[]) => ({
      baseline: {
        required: required.map(local),
        optional: optional.map(local),
        ephemeralFrom: 1024,
      },
    });
    world.shows = ({ boots }) =>
      boots === 0 ? listening([443, 5432, 17_311], [40_000]) : listening(low, high);
    expect(world.start({}, PLAIN).finish().outcome).toBe(end);
  },
);

test("a lost service stands for its programs, and what varies now is not lost", () => {
  const { baseline } = running(["a.service", "program b in a.service", "route default"]);
  const status = statusWith({ ...running([]), varying: ["route default"] });
  expect(lostFrom(baseline, status)).toEqual(["a.service"]);
});

test("a part that can no longer be listed halts, and is not called lost", () => {
  const world = packageHosts(2);
  const blind = { ...running([]), unlisted: { route: "the host has no program ip" } };
  world.shows = ({ boots }) => (boots === 0 ? running(["route default"]) : blind);
  const { outcome, detail } = world.start({}, PLAIN).finish();
  expect([outcome, rebooted(world)]).toEqual(["halted", "h1"]);
  expect(detail).toContain("routes: the host has no program ip");
});

test("a rollout goes on whose first driver named ports only by their numbers", () => {
  const world = packageHosts(2);
  world.shows = () => running(["port 443"]);
  const first = world.start({}, PLAIN);
  world.runUntil(() => world.reboots.length > 0);
  first.lifetime = 0;
  world.shows = () => running(["port 443/tcp on 0.0.0.0"]);
  expect([world.start({}, PLAIN).finish().outcome, rebooted(world)]).toEqual(["done", "h1 h2"]);
});

test("a list of packages is kept only while its stamp stays the same", () => {
  const last = statusWith({ packages: { stamp: "1", installed: ["a 1 all"] } });
  const next = (stamp: string) => withKnownPackages(statusWith({ packages: { stamp } }), last);
  expect([next("1").packages, next("2").packages]).toEqual([last.packages, { stamp: "2" }]);
});
