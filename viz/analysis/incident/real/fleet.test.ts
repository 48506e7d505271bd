import { expect, test } from "vitest";
import { LOG_VERSION, type LogRecord, SECOND } from "../../../../core/kernel/index.js";
import { Timeline } from "../../timeline/index.js";
import { storyOf } from "../index.js";

type Line = readonly [seconds: number, host: string, kind: string, data: object];

function recording(...lines: readonly Line[]): Timeline {
  const records = lines.map(
    ([seconds, host, kind, data], seq): LogRecord => ({
      seq,
      at: seconds * SECOND,
      host,
      type: "fact",
      kind,
      data,
      cause: null,
    }),
  );
  return Timeline.of({ orrery: LOG_VERSION, kind: "recording", origin: {} }, records);
}

const MACHINE = "a".repeat(32);
const V2 = "v2/_coreos.com";
const presence = [`machines/${MACHINE}/object`, '{"PublicIP":"10.0.0.1"}'] as const;
const state = [
  `states/web.service/${MACHINE}`,
  '{"activeState":"active","subState":"running"}',
] as const;

const put = (at: number, [key, value]: readonly [string, string]): Line => [
  at,
  V2,
  "observed.put",
  { key: `/_coreos.com/fleet/${key}`, value },
];
const expire = (at: number, [key, value]: readonly [string, string]): Line => [
  at,
  V2,
  "observed.delete",
  { key: `/_coreos.com/fleet/${key}`, previous: { value }, expired: true },
];

test("a state that expires is no process that ended, and the time before it is not known", () => {
  const timeline = recording(
    put(0, presence),
    put(0, ["job/web.service/target", MACHINE]),
    put(1, state),
    expire(60, state),
    expire(62, presence),
    [120, V2, "observe.stopped", {}],
  );
  const story = JSON.stringify(storyOf(timeline));
  expect(story).toContain("10.0.0.1 stopped renewing the unit's state");
  expect(story).toContain("whether and when web.service ended");
  expect(timeline.latest.crashes).toBe(0);
});

test("a driven host that comes back with a new boot has rebooted, and one that is silent has not crashed", () => {
  const timeline = recording(
    [0, "h1", "link.up", { machine: MACHINE, rebooted: false }],
    [0, "h1", "fleet.scheduled", { unit: "web.service", machine: MACHINE, reason: "" }],
    [1, "h1", "fleet.unit-state", { unit: "web.service", active: "active", sub: "running" }],
    [10, "h1", "link.down", { reason: "the connection was lost" }],
    [20, "h1", "link.up", { machine: MACHINE, rebooted: true }],
    [30, "h1", "link.down", { reason: "the host stopped replying" }],
  );
  expect(timeline.latest).toMatchObject({ reboots: 1, crashes: 0 });
  expect(JSON.stringify(storyOf(timeline))).toContain("whether web.service went on running on h1");
});
