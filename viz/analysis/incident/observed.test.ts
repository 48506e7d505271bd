import { expect, test } from "vitest";
import { Timeline } from "../timeline/index.js";
import { storyOf } from "./index.js";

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
