import { expect, test } from "vitest";
import { storyOf } from "../../viz/analysis/incident/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";
import type { LogHeader, LogRecord } from "../kernel/index.js";
import { factsBetween } from "../operate/status/facts.js";
import { idle, slot } from "../operate/status/testing/statuses.js";
import { stagedSlot } from "./view.js";

const header: LogHeader = { orrery: 2, kind: "recording", origin: { program: "orrery drive" } };

function timelineOf(...facts: readonly (readonly [at: number, kind: string, data: object])[]) {
  const records = facts.map(([seconds, kind, data], seq): LogRecord => {
    const at = seconds * 1_000_000;
    return { seq, at, host: "h2", type: "fact", kind, data, cause: null };
  });
  return Timeline.of(header, records);
}

test("a host to which the connection is lost is down, and so are its units", () => {
  const timeline = timelineOf(
    [1, "link.up", { machine: "m", rebooted: false }],
    [2, "fleet.registered", { machine: "m" }],
    [3, "fleet.scheduled", { unit: "web.service", machine: "m", reason: "" }],
    [4, "fleet.unit-state", { unit: "web.service", active: "active", sub: "running" }],
    [9, "link.down", { reason: "connection timed out" }],
    [20, "fleet.engine-lost", { machine: "m" }],
  );
  expect(timeline.latest.hosts[0]?.power).toBe("down");
  expect(storyOf(timeline).sentence).toBe(
    "web.service was down for 11.0 s, because h2 could not be reached",
  );
});

test("the slot to which a real host would fall back is not staged, but one that was chosen is", () => {
  const staged = (state: "trying" | "good") => {
    const slots = [slot("A", "2", { isBooted: true, state }), slot("B", "1", { isNext: true })];
    const facts = factsBetween(
      null,
      idle("h2", { slots, version: "2", needsReboot: state === "good" }),
    );
    const { hosts } = timelineOf(...facts.map((fact) => [1, fact.kind, fact] as const)).latest;
    return hosts.map((host) => stagedSlot(host)?.version);
  };
  expect([staged("trying"), staged("good")]).toEqual([[undefined], ["1"]]);
});
