import { expect, test } from "vitest";
import { type LogHeader, type LogRecord, SECOND } from "../../../core/kernel/index.js";
import { formatReport, reportOf } from "../../report/index.js";
import { fakeLog } from "../../testing/fake-log.js";
import { explainHost, sentenceOf } from "../explain/index.js";
import { Timeline } from "../timeline/index.js";
import { daemonSteps, storyOf } from "./index.js";

const KURED = [
  { module: "./kured.js", hash: "0", facts: { "kured.locked": "{host} took the lock for {node}" } },
];

type Line = readonly [seconds: number, host: string, kind: string, data: object];

/** Three hosts that have booted, and then some more facts. */
function timelineOf(plugins: unknown, ...lines: readonly Line[]): Timeline {
  const log = fakeLog({ hosts: 3, units: 0, duration: 0, rollout: false });
  const scenario = { ...(log.header.origin.scenario as object), plugins };
  const header: LogHeader = { ...log.header, origin: { ...log.header.origin, scenario } };
  const more = lines.map(([seconds, host, kind, data], i): LogRecord => {
    return { seq: 1_000 + i, at: seconds * SECOND, host, type: "fact", kind, data, cause: null };
  });
  return Timeline.of(header, [...log.records.filter(({ type }) => type === "fact"), ...more]);
}

const reboot = (host: string, at: number, reason: string): Line[] => [
  [at, host, "kured.locked", { node: "n7" }],
  [at + 1, host, "host.rebooting", { reason }],
  [at + 2, host, "host.down", { reason: "reboot" }],
];

const IDLE: Line = [90, "a1", "fleet.registered", {}];

test("a plugin's fact has the sentence of the header, in a line and in the report", () => {
  const timeline = timelineOf(KURED, [10, "a2", "kured.locked", { node: "n7", host: "other" }]);
  expect(timeline.describe(timeline.length - 1)).toBe("a2 took the lock for n7");
  expect(formatReport(reportOf(timeline), { colour: false })).toMatch(
    /daemons\n.*\n.*#1000 {2}a2 took the lock for n7/,
  );
});

test("a template prints missing fields as ?, and no control characters", () => {
  const facts = { "x.y": "\u001b[2J{gone} {constructor} {text} {list} {no" };
  const timeline = timelineOf([{ facts }], [10, "a2", "x.y", { text: "{list}\n", list: [1, 2] }]);
  expect(timeline.describe(timeline.length - 1)).toBe("·[2J? ? {list}· 1,2 {no");
});

test.each([[7], [[null, 3, { facts: [] }]], [[{ facts: { "x.y": { a: 1 } } }]]])(
  "with the malformed plugins %j a fact prints its fields",
  (plugins) => {
    const timeline = timelineOf(plugins, [10, "a2", "x.y", { a: 1 }]);
    expect(timeline.describe(timeline.length - 1)).toBe("a=1");
  },
);

test.each(["kernel update", "update"])(
  "reboots that a daemon asked for with the reason %j are not blamed on updates or their lock",
  (reason) => {
    const timeline = timelineOf(
      KURED,
      ...reboot("a2", 10, reason),
      ...reboot("a3", 20, reason),
      IDLE,
    );
    const { sentence, steps } = storyOf(timeline);
    expect(sentence).toMatch(
      new RegExp(`because a2 and a3 were rebooted by a daemon \\(${reason}\\)$`),
    );
    const locks = steps.filter(({ text }) => text.endsWith("took the lock for n7"));
    expect(locks.map(({ at, host }) => `${at / SECOND} ${host}`)).toEqual(["10 a2", "20 a3"]);
    const why = explainHost(timeline, "a2", timeline.duration);
    expect(why && sentenceOf(why)).toContain(`because a daemon rebooted it (${reason})`);
    expect(why?.moments[0]?.kind).toBe("kured.locked");
  },
);

test("locksmithd's reboot is for an update, also in a run with plugins", () => {
  const lines = ["a2", "a3"].flatMap((host): Line[] => [
    [10, host, "host.rebooting", { reason: "update" }],
    [10, host, "locksmith.state", { state: "rebooting" }],
    [10, host, "host.down", { reason: "reboot" }],
  ]);
  expect(storyOf(timelineOf(KURED, ...lines, IDLE)).sentence).toContain("for an update");
});

test("of many facts of daemons, the first and the last are shown", () => {
  const lines = Array.from(
    { length: 20 },
    (_, i): Line => [10 + i, "a2", "kured.locked", { node: i }],
  );
  const { steps, folded } = daemonSteps(timelineOf(KURED, ...lines));
  expect(steps.map(({ seq }) => seq - 1_000)).toEqual([0, 1, 2, 3, 16, 17, 18, 19]);
  expect(folded).toBe(12);
});
