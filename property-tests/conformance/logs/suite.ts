import { existsSync } from "node:fs";
import { join } from "node:path";
import { importTexts } from "../../../adapters/explain/import/testing/import-texts.js";
import { rebuild } from "../../../adapters/explain/rebuild/index.js";
import { problemsIn, quorumOutages, storyOf } from "../../../viz/analysis/incident/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Report, Suite } from "../suite.js";
import { type Case, readCases, withoutHead, writtenAt } from "./cases.js";
import { judgeCause, judgePeriods, type Period } from "./judge.js";

/** Logs don't show every cause, so single cases may differ. The suite fails if a share falls below its bar. */
const RIGHT_MIN = { etcd: 0.85, public: 0.7, periods: 0.85, rebuilt: 0.7 };
const FALSE_MAX = 2;
const HEAD_LOSS_MAX = 0.05;

/** `explain` on real logs whose causes are known. */
export const realLogs: Suite = {
  name: "logs",
  about:
    "root causes and times without a quorum from real logs, against what was done to real etcd clusters and public reports",
  async run(dataDir, report) {
    const has = (part: string) => existsSync(join(dataDir, part)) || void report.skip(part);
    if (has("logs/etcd")) {
      const cases = await readCases(dataDir, "logs/etcd");
      const whole = cases.map(explained);
      const share = causes("runs of etcd", whole, RIGHT_MIN.etcd, report);
      causes(
        "the same without their heads",
        cases.map(withoutHead).map(explained),
        share - HEAD_LOSS_MAX,
        report,
      );
      periods(whole, report);
      rebuilt(whole, report);
    }
    if (has("logs/public"))
      causes(
        "public reports",
        (await readCases(dataDir, "logs/public")).map(explained),
        RIGHT_MIN.public,
        report,
      );
  },
};

function explained({ name, truth, files }: Case) {
  const { header, records } = importTexts(files, {}, writtenAt(truth));
  const timeline = Timeline.of(header, records);
  const msOf = (at: number) => Date.parse(header.origin.started) + at / 1_000;
  const outages = quorumOutages(timeline).flatMap(({ spans }) =>
    spans.map(({ from, to }): Period => ({ from: msOf(from), to: to === null ? null : msOf(to) })),
  );
  return { name, truth, timeline, cause: storyOf(timeline).rootCause, outages };
}

type Explained = ReturnType<typeof explained>;

/** Adds a case that may differ, as long as the bar holds. */
function count(report: Report, name: string, expected: string, fault: string): void {
  if (fault === "") {
    report.pass();
    return;
  }
  report.fail({ name, input: "", expected, actual: fault }, true);
  report.note(`  ${name}: ${fault}; true: ${expected}`);
}

function bar(report: Report, name: string, holds: boolean, expected: string, actual: string): void {
  report.note(`${name}: ${actual}`);
  if (!holds) report.fail({ name, input: "", expected, actual });
}

/** Returns the share of right answers. */
function causes(
  title: string,
  cases: readonly Explained[],
  shareMin: number,
  report: Report,
): number {
  const verdicts = cases.map(({ name, truth, cause }) => {
    const verdict = judgeCause(truth, cause);
    const fault = verdict === "right" ? "" : `${verdict}: ${cause.kind} on [${cause.hosts}]`;
    count(report, name, `${truth.cause} on [${truth.hosts}]`, fault);
    return verdict;
  });
  const [right = 0, wrong = 0] = ["right", "false"].map(
    (word) => verdicts.filter((verdict) => verdict === word).length,
  );
  const holds = right >= shareMin * cases.length && wrong <= FALSE_MAX;
  const expected = `${Math.ceil(shareMin * cases.length)} right, at most ${FALSE_MAX} false`;
  bar(report, title, holds, expected, `${right} of ${cases.length} causes right, ${wrong} false`);
  return right / cases.length;
}

/** Causes that are kills, freezes or partitions. */
const REBUILT = /killed|-down|frozen|isolated|partition|one-way/;

/** Of these runs, those count in which the client saw an outage, whether or not the logs show it. */
function rebuilt(cases: readonly Explained[], report: Report): void {
  const runs = cases.filter(
    ({ truth }) => REBUILT.test(truth.cause) && truth.client?.noQuorum.length,
  );
  const back = runs.filter(({ name, timeline }) => {
    const { cameBack, refusal, real, simulated } = rebuild(timeline, problemsIn(timeline), 0);
    const fault = refusal || `${simulated.join(", ")} µs in place of ${real}`;
    count(report, name, "the outage comes back", cameBack ? "" : fault);
    return cameBack;
  });
  const least = Math.ceil(RIGHT_MIN.rebuilt * runs.length);
  const actual = `${back.length} of ${runs.length} outages came back`;
  bar(report, "rebuilt as scenarios", back.length >= least, `${least} come back`, actual);
}

function periods(cases: readonly Explained[], report: Report): void {
  let [all, right, invented] = [0, 0, 0];
  for (const { name, truth, outages } of cases) {
    const judged = judgePeriods(truth, outages);
    for (const fault of judged.faults) count(report, name, "a period without a quorum", fault);
    for (const _ of judged.invented) count(report, name, "a quorum", "invented period");
    all += judged.faults.length;
    right += judged.faults.filter((fault) => fault === "").length;
    invented += judged.invented.length;
  }
  const expected = `${Math.ceil(RIGHT_MIN.periods * all)} right`;
  bar(
    report,
    "periods without a quorum",
    right >= RIGHT_MIN.periods * all,
    expected,
    `${right} of ${all} right, ${invented} invented`,
  );
}
