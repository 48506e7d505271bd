import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, SECOND } from "../../kernel/index.js";
import { type FakeHost, FakeHosts, packageHosts, rebooted } from "./testing/hosts.js";

const PATCH = { version: "", patch: "apt-get -y upgrade" };
const HOOKS = {
  before: [{ where: "local", command: "out" }],
  after: [{ where: "local", command: "in" }],
} as const;

/** The patch gives these hosts a new kernel, the first time that it runs there. */
function fleet(...withKernel: readonly string[]): FakeHosts {
  const world = packageHosts(3);
  for (const host of world.hosts) host.overrides = { ...host.overrides, needsReboot: false };
  world.patch = (host) => {
    if (withKernel.includes(host.name) && host.boots === 0)
      host.overrides = { ...host.overrides, needsReboot: true };
    return "";
  };
  return world;
}

const steps = (world: FakeHosts, kinds = /install|reboot|out|in/): string =>
  world.writes.filter((write) => kinds.test(write)).join(", ");

test("each host leaves service, is patched, and reboots only if it needs to", () => {
  const world = fleet("h2");
  expect(world.start(HOOKS, PATCH).finish()).toMatchObject({ outcome: "done", done: 3 });
  expect(steps(world)).toBe(
    "h1 out, h1 install, h1 in, h2 out, h2 install, h2 reboot, h2 in, h3 out, h3 install, h3 in",
  );
});

test("a host that cannot tell whether it needs a reboot gets one", () => {
  const world = fleet();
  world.shows = ({ name }) => (name === "h3" ? { rebootDoubt: "updates: no answer" } : {});
  expect(world.start({}, PATCH).finish().outcome).toBe("done");
  expect(rebooted(world)).toBe("h3");
});

test("a patch that breaks a service halts without any reboot", () => {
  const world = fleet();
  const patched = new Set<string>();
  world.patch = ({ name }) => {
    patched.add(name);
    return "";
  };
  world.shows = ({ name }) => ({
    baseline: { required: patched.has(name) ? [] : ["shop.service"], optional: [] },
  });
  expect(world.start(HOOKS, PATCH).finish()).toMatchObject({ cause: "unhealthy", host: "h1" });
  expect(steps(world)).toBe("h1 out, h1 install");
});

test("a command that fails halts, and its healthy host returns to service", () => {
  const world = fleet();
  world.patch = () => "the mirror is down";
  expect(world.start(HOOKS, PATCH).finish()).toMatchObject({ cause: "install-failed" });
  expect(steps(world)).toBe("h1 out, h1 install, h1 in");
  world.patch = () => "";
  expect(world.start(HOOKS, PATCH).finish().outcome).toBe("halted");
  expect(world.start(HOOKS, { ...PATCH, retry: true }).finish().outcome).toBe("done");
});

test("wherever a driver is killed, the next one patches each host once", () => {
  for (let lifetime = 1; ; lifetime++) {
    const world = fleet("h1", "h3");
    const first = world.start(HOOKS, PATCH);
    first.lifetime = lifetime;
    world.runUntil(() => first.stimuli >= lifetime || first.ended() !== undefined);
    // Once it has released its hosts, it has done all.
    const isReleased = ({ note, claim }: FakeHost) => note !== null && claim === null;
    const until = world.now + SECOND;
    world.after(SECOND, () => {});
    world.runUntil(() => world.now >= until);
    if (world.hosts.every(isReleased)) break;
    const ended = world.start(HOOKS, PATCH).finish();
    expect([ended.outcome, steps(world, /install/), rebooted(world)]).toEqual([
      "done",
      "h1 install, h2 install, h3 install",
      "h1 h3",
    ]);
  }
});

test.each([
  ["all hosts", {}],
  ["fewer hosts", { hosts: ["h1"] }],
  ["only some hosts", { observed: ["h2", "h3"] }],
])("after a rollout to %s is done, the same command patches each host again", (_, config) => {
  const world = fleet();
  world.start({}, { ...PATCH, ...config }).finish();
  world.writes.length = 0;
  expect(world.start({}, PATCH).finish().outcome).toBe("done");
  expect(steps(world)).toBe("h1 install, h2 install, h3 install");
});

test("after a halt, a retry patches the hosts that were done again, and reboots none twice", () => {
  const world = fleet("h1");
  const { patch } = world;
  world.patch = (host) => (host.name === "h2" ? "the mirror is down" : patch(host));
  expect(world.start({}, PATCH).finish().outcome).toBe("halted");
  world.patch = patch;
  world.writes.length = 0;
  expect(world.start({}, { ...PATCH, retry: true }).finish().outcome).toBe("done");
  expect(steps(world)).toBe("h1 install, h2 install, h3 install");
});

/** Starts a driver, and kills it at that moment. */
function killWhen(world: FakeHosts, isDue: () => boolean): void {
  const driver = world.start({}, PATCH);
  world.runUntil(isDue);
  driver.lifetime = 0;
}

const isClaimedBy = (world: FakeHosts, driver: string): boolean =>
  world.host("h3").claim?.driver === driver;

test("a driver that is killed before its first patch does not revive the rollout before it", () => {
  const world = fleet();
  world.start({}, PATCH).finish();
  killWhen(world, () => isClaimedBy(world, "d2"));
  world.writes.length = 0;
  expect(world.start({}, PATCH).finish().outcome).toBe("done");
  expect(steps(world)).toBe("h1 install, h2 install, h3 install");
});

test.each([
  ["an hour", HOUR, "h1 install, h2 install, h3 install"],
  ["two days", 2 * DAY, "h1 install, h1 install, h2 install, h3 install"],
])("%s after two drivers were killed, the patches are", (_, epoch, patches) => {
  const world = fleet();
  killWhen(world, () => world.host("h1").note?.phase === "confirmed");
  killWhen(world, () => isClaimedBy(world, "d2"));
  expect(world.start({}, { ...PATCH, epoch }).finish().outcome).toBe("done");
  expect(steps(world)).toBe(patches);
});

test("the soak of a rollout that has ended does not count in the next one", () => {
  const world = fleet();
  world.start({}, { ...PATCH, hosts: ["h1"] }).finish();
  const patchedAt: number[] = [];
  world.patch = () => {
    patchedAt.push(world.now);
    return "";
  };
  world.start({ soak: HOUR }, { ...PATCH, epoch: 2 * HOUR }).finish();
  const [first = 0, second = 0] = patchedAt;
  expect(second - first).toBeGreaterThanOrEqual(HOUR);
});

test("a service that the last patch has lost is still missed after the next one", () => {
  const world = fleet();
  world.shows = ({ name }) => ({
    baseline: { required: name === "h1" && world.now > MINUTE ? [] : ["a.service"], optional: [] },
  });
  const first = world.start({ soak: HOUR }, PATCH);
  world.runUntil(() => world.host("h1").note?.verdict?.state === "unhealthy");
  first.deliver({ kind: "stop" });
  expect(first.finish().outcome).toBe("stopped");
  expect(world.start({}, PATCH).finish()).toMatchObject({ outcome: "halted", host: "h1" });
});

test("a stop during the patch finishes it, and leaves the reboot to the next run", () => {
  const world = fleet("h1");
  const first = world.start(HOOKS, PATCH);
  world.after(5 * SECOND, () => first.deliver({ kind: "stop" }));
  expect(first.finish()).toMatchObject({ outcome: "stopped", done: 0 });
  expect(steps(world)).toBe("h1 out, h1 install, h1 in");
  expect(world.start({}, PATCH).finish().outcome).toBe("done");
  expect(steps(world, /h1 (install|reboot)/)).toBe("h1 install, h1 install, h1 reboot");
});

test("a patch that a power cut has interrupted halts, and a retry runs it again", () => {
  const world = fleet();
  world.after(5 * SECOND, () => world.reset(world.host("h1")));
  expect(world.start({}, PATCH).finish().cause).toBe("install-interrupted");
  expect(world.start({}, { ...PATCH, retry: true }).finish().outcome).toBe("done");
  expect(steps(world, /h1 install/)).toBe("h1 install, h1 install");
});

test("a host holds its place in its group from the start of its patch", () => {
  const world = fleet();
  let most = 0;
  world.patch = () => {
    most = Math.max(most, 1 + world.hosts.filter(({ isChanging }) => isChanging).length);
    return "";
  };
  const groups = [{ name: "lb", machines: ["h1", "h2", "h3"], min: 1 }];
  expect(world.start({ groups, maxReboots: 3 }, PATCH).finish().outcome).toBe("done");
  expect(most).toBe(2);
});

test("a member of etcd counts as away from the start of its patch", () => {
  const world = new FakeHosts(3);
  const others: number[] = [];
  world.patch = () => {
    others.push(world.hosts.filter(({ isChanging }) => isChanging).length);
    return "";
  };
  expect(world.start({ maxReboots: 3 }, PATCH).finish().outcome).toBe("done");
  expect(others).toEqual([0, 0, 0]);
});

test("a patch waits if another member of etcd fails while its host leaves service", () => {
  const world = new FakeHosts(3);
  const other = world.host("h3");
  world.hook = ({ name }, command) => {
    if (name !== "h3" && command === "out") other.isUp = false;
    return "";
  };
  const driver = world.start(HOOKS, PATCH);
  driver.finish();
  expect(steps(world, /out|install/)).toMatch(/^h[12] out$/);
  expect(driver.facts).toContainEqual(
    expect.objectContaining({ kind: "rollout.waiting", reason: "quorum" }),
  );
});

/** Each host has libssl3 1.0, until its patch brings the version that `published` names. */
function withPackages(world: FakeHosts, published: (host: string) => string): void {
  const versions = new Map<string, string>();
  world.patch = ({ name }) => {
    versions.set(name, published(name));
    return "";
  };
  world.shows = ({ name }) => {
    const version = versions.get(name) ?? "1.0";
    return {
      packages: { stamp: version, installed: ["bash 5 amd64", `libssl3 ${version} amd64`] },
    };
  };
}

test("a patch reports its packages, and a version that no earlier host has tried", () => {
  const world = fleet();
  withPackages(world, (host) => ({ h1: "1.1", h2: "1.2" })[host] ?? "1.0");
  const driver = world.start({}, PATCH);
  driver.finish();
  const told = driver.facts.filter((fact) => fact.kind === "rollout.packages");
  expect(told).toMatchObject([
    { host: "h1", changes: [{ name: "libssl3", from: "1.0", to: "1.1" }], untried: [] },
    { host: "h2", changes: [{ name: "libssl3", from: "1.0", to: "1.2" }], untried: ["libssl3"] },
    { host: "h3", changes: [], untried: [] },
  ]);
});

test("a host without pending packages is left alone, unless it needs a reboot", () => {
  const world = fleet();
  world.shows = ({ name, boots }) => ({ needsReboot: name === "h2" && boots === 0 });
  const ended = world.start(HOOKS, { ...PATCH, upToDate: ["h1", "h2"] }).finish();
  expect(ended).toMatchObject({ outcome: "done", done: 3 });
  expect(steps(world)).toBe("h2 out, h2 install, h2 reboot, h2 in, h3 out, h3 install, h3 in");
});

test("a host without pending packages is no canary", () => {
  const world = fleet();
  world.start({ soak: HOUR }, { ...PATCH, upToDate: ["h1"] });
  world.runUntil(() => world.now > 30 * MINUTE || steps(world).includes("h3"));
  expect(steps(world)).toBe("h2 install");
});

test.each([
  [["shop.service"], MINUTE],
  [[], 10 * MINUTE],
])("with the failed units %j, a lost service halts within %d µs", (failedUnits, within) => {
  const world = fleet();
  world.shows = ({ name }) =>
    steps(world).includes(name)
      ? { baseline: { required: [], optional: [] }, failedUnits }
      : { baseline: { required: ["shop.service"], optional: [] } };
  expect(world.start({}, PATCH).finish().cause).toBe("unhealthy");
  expect(world.now).toBeLessThan(within);
  expect(world.now).toBeGreaterThan(within / 10);
});

test("a retry judges a host that has failed late, although it has no pending packages", () => {
  const world = fleet();
  world.start({}, PATCH).finish();
  const verdict = { state: "failed", detail: "it crashed", at: 0 } as const;
  for (const host of world.hosts.slice(0, 1)) host.note &&= { ...host.note, verdict };
  world.writes.length = 0;
  world.start({}, { ...PATCH, retry: true, upToDate: ["h1", "h2", "h3"], epoch: HOUR }).finish();
  expect(steps(world)).toBe("h1 install");
});
