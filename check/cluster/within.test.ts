import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { originOf, rerun } from "../../adapters/explain/rerun/index.js";
import { openLog } from "../../adapters/files/orlog/index.js";
import { SECOND } from "../../core/kernel/index.js";
import type { Now } from "../../core/view/index.js";
import { judge, type Predicate, type RunVerdict } from "../../sim/runs/index.js";
import { faultPlan } from "../../sim/scenario/index.js";
import { type CheckOptions, type Cluster, PropertyViolation } from "./index.js";
import { accepted } from "./scenario-file.js";
import { saying, small, withProgram } from "./testing.js";

const KILL = { at: "18s", for: "1s", kind: "kill-process", host: "host-1", unit: "web.service" };

/** The only copy is killed two seconds before the end. */
const killedLate = (restart: string): Cluster =>
  small({ duration: "20s", faults: { plan: [KILL] } })
    .unit("web.service", `[Service]\nExecStart=/bin/web\n${restart}`)
    .at("5s", "start web.service")
    .always("web runs", (now) => now.running("web.service").length > 0, { within: "15s" });

async function violationOf(subject: Cluster, options: CheckOptions): Promise<PropertyViolation> {
  const error: unknown = await subject.check(options).catch((reason: unknown) => reason);
  if (error instanceof PropertyViolation) return error;
  throw new Error("the check was not rejected with a violation", { cause: error });
}

function verdictOf(subject: Cluster, plan = faultPlan([])): RunVerdict {
  const { scenario, properties } = subject.subject();
  return judge({ scenario, seed: 1, plan }, false, { properties: properties?.list });
}

const falseBetween =
  (from: number, until: number): Predicate =>
  ({ seconds }) =>
    seconds < from || seconds >= until;

test("a service that dies shortly before the end fails when its within expires, and the printed call repeats that", async () => {
  const { message } = await violationOf(killedLate(""), { seeds: 1 });
  expect(message).toMatch(/^"web runs" was false at 0:00:33\.000/);
  const [, faults = ""] = /check\(\{ seed: 1, faults: "(.*)" \}\)/.exec(message) ?? [];
  const again = await violationOf(killedLate(""), { seed: 1, faults });
  expect(again.report.failure?.broken.at).toBe(33 * SECOND);
});

test("a service that returns after the end, and within its time, passes", async () => {
  const tested = await killedLate("Restart=always\nRestartSec=8").check({ seeds: 1, tested: true });
  expect(tested.properties).toMatchObject([{ satisfied: 1, pending: 0 }]);
});

test.each([
  ["is not prolonged if no exception is open", 11, 12],
  ["ends as soon as the exception does", 17, 17],
])("a run of 12 s %s", (_, until, end) => {
  const subject = small().always("mine", falseBetween(10, until), { within: "30s" });
  expect(verdictOf(subject)).toMatchObject({ failed: false, at: end * SECOND });
});

test("an exception that begins after the end does not prolong the run", () => {
  const subject = small()
    .always("first", falseBetween(10, 15), { within: "30s" })
    .always("second", falseBetween(14, 99), { within: "30s" });
  expect(verdictOf(subject)).toMatchObject({ failed: false, at: 15 * SECOND });
});

test("an eventually without a wait gets no extra time from another property", () => {
  const subject = small()
    .always("first", falseBetween(10, 15), { within: "30s" })
    .eventually("second", falseBetween(10, 15), { within: "0s" });
  expect(verdictOf(subject).first).toMatchObject({ name: "second", at: 12 * SECOND });
});

test("no fault begins after the end", () => {
  const subject = small()
    .always("first", falseBetween(10, 20), { within: "30s" })
    .always("no fault", (now) => now.faults.length === 0);
  const pauseAt = (seconds: number) =>
    faultPlan([{ id: 0, kind: "pause", host: 0, at: seconds * SECOND, duration: SECOND }]);
  expect(verdictOf(subject, pauseAt(11)).broken).toEqual(["always: no fault"]);
  expect(verdictOf(subject, pauseAt(13))).toMatchObject({ failed: false, at: 20 * SECOND });
});

const saidFew = (now: Now): boolean => now.said("tick").length < 5;

test.each([
  ["units", () => killedLate("")],
  ["a program", () => withProgram(saying("tick")).always("few", saidFew, { within: "15s" })],
])("the log of a prolonged run of %s is the same when executed again", async (_, subject) => {
  const out = mkdtempSync(join(tmpdir(), "orrery-"));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const checked = subject();
  const { report } = await violationOf(checked, { seeds: 1, out });
  const failedAt = report.failure?.broken.at;
  expect(failedAt).toBeGreaterThan(checked.scenario.duration);
  const path = join(out, "failure.orlog");
  const log = accepted(openLog(path));
  onTestFinished(() => log.close());
  const { divergence, left, simulation } = rerun(log, path, accepted(originOf(log, path)));
  expect([divergence, left, simulation.at]).toEqual([null, null, failedAt]);
});

test("a program goes on working after the end", async () => {
  const subject = withProgram(saying("tick")).always(
    "many",
    (now) => now.said("tick").length >= 20,
    { within: "1m" },
  );
  const { programs } = await subject.check({ seeds: 1, tested: true });
  expect(programs).toMatchObject([{ started: 1, said: 20 }]);
});
