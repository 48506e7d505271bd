import { expect, test } from "vitest";
import { DAY, MINUTE, SECOND } from "../../kernel/index.js";
import { FakeHosts, packageHosts, rebooted, versions } from "./testing/hosts.js";

const ALL = ["shop.service", "mount /srv", "port 443"];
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
  expect(losing("shop.service", "port 443").start(policy, PLAIN).finish().outcome).toBe("done");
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
