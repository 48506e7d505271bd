import { expect, test } from "vitest";
import { stepInPlace } from "../../kernel/index.js";
import { factsBetween } from "./facts.js";
import type { HostReading, HostStatus } from "./status.js";
import { idle, member, STAGED, silent } from "./testing/statuses.js";
import { clusterWatcher, hostWatcher, witnessOf } from "./watcher.js";

/** The facts of a host after its first reading, each as its kind and its reason or state. */
function story(...readings: readonly HostReading[]): string[] {
  const state = hostWatcher.create({ last: null, boots: 0 });
  return readings
    .map((reading) => stepInPlace(hostWatcher, state, { kind: "looked", reading, within: 1 }, 0))
    .slice(1)
    .flatMap(({ facts }) => facts)
    .filter(({ kind }) => /^(?:host|systemd|lock|etcd\.stopped)/.test(kind))
    .map((fact) =>
      `${fact.kind} ${"reason" in fact ? fact.reason : "sub" in fact ? fact.sub : ""}`.trim(),
    );
}

const booted = (more: Partial<HostStatus> = {}) => idle("h", { bootId: "second", ...more });

test("the passing of time is no fact", () => {
  const agents = (askedAgo: number) => [{ name: "zincati", state: "", reboots: true, askedAgo }];
  const [before, after] = [1, 2].map((uptime) => idle("h", { uptime, agents: agents(uptime) }));
  expect(factsBetween(before ?? null, after ?? silent("h"))).toEqual([]);
});

test("a host that is silent and then answers from the same boot has not rebooted", () => {
  expect(story(idle("h"), silent("h"), silent("h"), idle("h"))).toEqual([
    "host.down unreachable",
    "host.up",
  ]);
  expect(factsBetween(silent("h"), idle("h"), idle("h").status)).toContainEqual(
    expect.objectContaining({ kind: "host.up", running: true, again: true }),
  );
});

test.each([
  ["orderly", "reboot"],
  ["crash", "crash"],
  [undefined, "unexplained-reboot"],
] as const)("after a boot that ended as %s, the reason is %s", (lastShutdown, reason) => {
  const after = booted(lastShutdown && { lastShutdown });
  expect(story(idle("h"), after)).toEqual([`host.down ${reason}`, "host.up"]);
  expect(story(idle("h"), silent("h"), after).slice(1)).toEqual([`host.down ${reason}`, "host.up"]);
});

test("a shutdown that was seen is a reboot, and is told once", () => {
  const stopping = idle("h", { ...STAGED, phase: "stopping" });
  expect(story(idle("h"), stopping, silent("h"), booted())).toEqual([
    "host.rebooting update",
    "host.down reboot",
    "host.up",
  ]);
});

test("a restart between two looks shows in the counter of the unit", () => {
  const unit = { name: "web.service", active: "active", sub: "running", result: "success" };
  const looks = [0, 1].map((restarts) => idle("h", { units: [{ ...unit, restarts }] }));
  expect(story(...looks)).toEqual(["systemd.unit auto-restart", "systemd.unit running"]);
});

test("a host that cannot read the lock has not released it", () => {
  const lock = (...holders: string[]) =>
    ({ kind: "locksmith", group: "", max: 1, holders, revision: 1 }) as const;
  expect(story(idle("h"), idle("h", { lock: lock("id-h") }), idle("h"))).toEqual(["lock.acquired"]);
  expect(story(idle("h", { lock: lock("id-h") }), idle("h", { lock: lock() }))).toEqual([
    "lock.released",
  ]);
});

function clusterStory(...readings: readonly HostReading[]): unknown[] {
  const state = clusterWatcher.create({ lost: [] });
  const first = [
    idle("a", member("leader")),
    idle("b", member("follower")),
    idle("c", member("follower")),
  ];
  return [...first, ...readings]
    .flatMap(
      (reading) =>
        stepInPlace(
          clusterWatcher,
          state,
          { kind: "heard", ...witnessOf(reading), within: null },
          0,
        ).facts,
    )
    .map((fact) => ("is" in fact ? fact.is : "holders" in fact ? fact.holders : fact.kind));
}

test("the quorum is lost only if a member misses the silent hosts too", () => {
  expect(clusterStory(silent("a"), silent("b"), silent("c"))).toEqual([]);
  expect(
    clusterStory(silent("a"), idle("b", member("no-leader")), idle("c", member("no-leader"))),
  ).toEqual([]);
  const alone = [silent("a"), silent("b"), idle("c", member("no-leader"))];
  expect(clusterStory(...alone, idle("a", member("follower")))).toEqual(["lost", "held"]);
});

test("a late reading of the lock doesn't undo a newer one", () => {
  const seen = (name: string, revision: number, holders: string[]) =>
    idle(name, { lock: { kind: "locksmith", group: "", max: 1, holders, revision } });
  expect(clusterStory(seen("x", 5, ["x"]), seen("y", 4, []), seen("y", 6, []))).toEqual([
    ["x"],
    [],
  ]);
});
