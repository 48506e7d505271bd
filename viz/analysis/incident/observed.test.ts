import { expect, test } from "vitest";
import { Timeline } from "../timeline/index.js";
import { storyOf, storyOfUnit } from "./index.js";

type Fact = readonly [second: number, host: string, kind: string, data: object];

/** A recording of hosts with these facts. */
function recording(facts: readonly Fact[]) {
  const records = facts.map(([second, host, kind, data], seq) => {
    return { seq, at: second * 1e6, host, type: "fact" as const, kind, data, cause: null };
  });
  return Timeline.of({ orrery: 2, kind: "recording", origin: { hosts: ["h1"] } }, records);
}

const up = (second: number): Fact => [second, "h1", "host.up", { version: "1" }];

test("a host that answers again says why it could not be reached", () => {
  const down = (second: number, reason: string): Fact => [second, "h1", "host.down", { reason }];
  const story = storyOf(recording([up(0), down(10, "unreachable"), down(40, "crash"), up(40)]));
  expect(story.sentence).toContain("went down without a shutdown");
  expect(story.rootCause.kind).toBe("unclean-reboot");
  expect(storyOf(recording([up(0), down(10, "unreachable"), up(40)])).rootCause.kind).toBe(
    "unknown",
  );
});

test("a time that was not observed is unknown", () => {
  const story = storyOf(recording([up(0), [100, "", "status.gap", { since: 70e6 }]]));
  expect(story.sentence).toContain("30.0 s are unknown");
  expect(story.rootCause.kind).toBe("unknown");
});

/** A rollout of release 2 after which `etcd.service` is down on h1 for five minutes, until the host is back on release 1. */
function haltedRollout(cause: string, before = "active") {
  const unit = (second: number, active: string): Fact => [
    second,
    "h1",
    "systemd.unit",
    { unit: "etcd.service", active, sub: active === "active" ? "running" : active },
  ];
  const failure = { host: "h1", version: "2", cause, detail: "etcd does not answer" };
  return recording([
    [0, "", "rollout.started", { version: "2", hosts: ["h1"] }],
    up(0),
    unit(0, before),
    [60, "h1", "host.down", { reason: "reboot" }],
    [60, "h1", "host.up", { version: "2" }],
    unit(60, "failed"),
    [300, "", "rollout.failed", failure],
    [360, "h1", "host.down", { reason: "reboot" }],
    up(360),
    unit(360, "active"),
    [361, "", "rollout.ended", { ...failure, outcome: "halted", done: 0, hosts: 1 }],
  ]);
}

test("a unit that is down for long in a halted rollout has the release as its cause", () => {
  const story = storyOf(haltedRollout("unhealthy"));
  expect(story.sentence).toMatch(/^etcd.service was down .*does not run on the release 2/);
  expect(story.rootCause).toMatchObject({ kind: "bad-release", hosts: ["h1"] });
});

test.each([
  ["the driver does not blame it", haltedRollout("hook")],
  ["the unit did not run before it either", haltedRollout("unhealthy", "failed")],
])("a release is not the cause of a failed unit if %s", (_, timeline) => {
  expect(storyOfUnit(timeline, "etcd.service")?.rootCause.kind).toBe("unknown");
});
