import { expect, test } from "vitest";
import { defineDaemon } from "../../core/host/index.js";
import type { LogRecord } from "../../core/kernel/index.js";
import { runToEnd } from "../../sim/runs/index.js";
import { problemsIn, storyOf } from "../../viz/analysis/incident/index.js";
import { daemonHistoryOf, Timeline } from "../../viz/analysis/timeline/index.js";
import { headerOf } from "../report/index.js";
import { cluster, type PropertyViolation, type Settings } from "./index.js";

/** The first copy sends the same beat to the second one in each second. */
const beater = defineDaemon<{ to: string | null; beats: number }, "beat">({
  program: "beat",
  create: ({ host, peers }) => ({ to: host === peers[0] ? (peers[1] ?? null) : null, beats: 0 }),
  step(state, stimulus, _now, { facts, effects }) {
    if (stimulus.kind === "message") facts.push({ kind: "heard", value: ++state.beats });
    else if (state.to !== null) {
      effects.push({ kind: "send", to: state.to, message: "beat" });
      effects.push({ kind: "arm-timer", timer: "beat", delay: 1_000_000 });
    }
  },
});

const planned = (...plan: Settings[]) =>
  cluster({ etcd: false, duration: "9500ms", faults: { plan } as never }).daemon(beater, {
    copies: 2,
  });

function logOf(...[origin, broken]: Parameters<typeof headerOf>): Timeline {
  const records: LogRecord[] = [];
  runToEnd(origin, { causes: true, record: (record) => void records.push(record) });
  return Timeline.of(headerOf(origin, broken), records);
}

const link = { kind: "link", between: [["beat-1"], ["beat-2"]], for: "1s" };

test("the causes of a run tell which of equal messages was lost, late or doubled", () => {
  const { scenario } = planned(
    { ...link, at: "1500ms", loss: "100%" },
    { ...link, at: "3500ms", duplicate: "100%" },
    { ...link, at: "5500ms", delay: "1500ms" },
  );
  const log = logOf({ scenario, seed: 1 }, null);
  const history = daemonHistoryOf(log);
  const messages = history.messages.slice(0, 7);
  const fates = messages.map((message) => history.fateOf(message, log.seekTime(7_200_000))[0]);
  expect(fates.join(", ")).toBe(
    "arrived, never arrived, arrived, arrived twice, arrived, on its way, arrived",
  );
  expect(messages.some(({ isGuess }) => isGuess)).toBe(false);
});

test.each([
  ["pause", "paused", { to: null, beats: 2 }],
  ["crash", "down", undefined],
])("a copy during a %s is %s", (kind, status, state) => {
  const { scenario } = planned({ kind, host: "beat-2", at: "2500ms", for: "2s" });
  const log = logOf({ scenario, seed: 1 }, null);
  const at = (time: number) => daemonHistoryOf(log).copiesAt(log.seekTime(time))[1];
  expect(at(4_000_000)).toEqual({ host: "beat-2", program: "beat", status, state });
  expect(at(9_000_000)?.status).toBe("running");
});

test("the log of a failure tells the steps of the failed check, and begins at the step that broke the property", async () => {
  const subject = planned().always("few", (now) =>
    now.states(beater).every(({ beats }) => beats < 3),
  );
  const { message, report } = (await subject
    .check({ seeds: 1 })
    .catch((error) => error)) as PropertyViolation;
  if (!report.failure) throw new Error(message);
  const { seed, plan, broken } = report.failure;
  const log = logOf({ scenario: subject.scenario, seed, plan }, broken);
  const [problem] = problemsIn(log);
  expect(log.describe(problem?.index ?? -1)).toBe('got "beat" from beat-1; beats = 3');
  const { sentence, steps } = storyOf(log);
  expect(sentence).toBe('"few" was false at 0:00:03.000, without any fault');
  expect(steps.length).toBeGreaterThan(8);
  for (const { text } of steps) expect(message).toContain(text);
});

test("a violated invariant of a plugin shows the claims and the last steps", async () => {
  const invariants = {
    "beat-few": {
      about: "there are few beats",
      holds: (_now: unknown, fact: Readonly<Record<string, unknown>>) => fact.value !== "3",
    },
  };
  const check = cluster({
    scenario: String(planned()),
    plugins: [{ daemons: [beater], invariants }],
  }).check({ seeds: 1 });
  await expect(check).rejects.toThrow(
    /beat-2 said heard 2\n.*beat-2 got "beat" from beat-1; beats = 3\n.*beat-2 said heard 3/s,
  );
});

test("the headline names an aimed fault without its step", async () => {
  const late = defineDaemon<{ beats: number }, string>({
    program: "beat",
    create: () => ({ beats: 0 }),
    step(state, stimulus, _now, { effects }) {
      if (stimulus.kind === "start") effects.push({ kind: "arm-timer", timer: "t", delay: 1e6 });
      else if (stimulus.kind === "message") state.beats++;
      else effects.push({ kind: "send", to: "beat-1", message: "beat" });
    },
  });
  // Links never duplicate a message to its own sender, so only an aimed fault can.
  const subject = cluster({ etcd: false })
    .daemon(late, { copies: 1 })
    .always("once", (now) => now.states(late).every(({ beats }) => beats < 2));
  const { report } = (await subject.check().catch((error) => error)) as PropertyViolation;
  const { seed, plan, broken } = report.failure ?? expect.unreachable();
  const { sentence } = storyOf(logOf({ scenario: subject.scenario, seed, plan }, broken));
  expect(sentence).toMatch(/, after old copies of "beat" from beat-1 reached beat-1$/);
});
