import { mainFailureOf, type Runners, Tally } from "../../../check/search/index.js";
import {
  type CheckLimits,
  type CheckResult,
  type CheckRow,
  runCheck,
} from "../../../check/subjects/index.js";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import { addTested, NOTHING_TESTED } from "../../../sim/runs/index.js";
import { loadPlugins } from "../../../sim/simulation/index.js";
import { scenarioOfTests, testedPackages } from "../../flags/go-tests.js";
import { type Options, withoutSecrets, wordsOfPrograms } from "../../flags/options.js";
import { accept } from "../../terminal/refuse.js";
import type { NamedSubject } from "./subjects.js";

/** @param skipped - tests that are left out */
function subjectOf(folder: string, flags: Options, skipped: readonly string[] = []): NamedSubject {
  const skips = skipped.map((name) => `-test.skip=^${name}$`);
  const words = [
    ...wordsOfPrograms({ ...withoutSecrets(flags), goTest: folder }),
    ...(flags.accept ?? []).flatMap((name) => ["--accept", name]),
    ...skips.map((word) => `--arg=${word}`),
  ];
  return {
    scenario: scenarioOfTests(folder, flags, skips),
    name: folder,
    words,
    variant: {},
  };
}

/** Checks the packages of `--go-test`, one after the other. @param subjects - gets one for each row of the result */
export async function checkGoTests(
  runners: Runners,
  flags: Options,
  limits: CheckLimits,
  subjects: NamedSubject[],
): Promise<CheckResult> {
  const folders = await testedPackages(flags.goTest ?? "");
  // All are built before the first thread starts, which inherits the builds.
  const builds = [];
  for (const folder of folders)
    builds.push({ folder, built: await loadPlugins(scenarioOfTests(folder, flags)) });
  const own = { ...limits, shrinkMs: 0, timeMs: limits.timeMs && limits.timeMs / folders.length };
  const beganMs = Date.now();
  const rows: CheckRow[] = [];
  let failedAfterMs: number | null = null;
  for (const { folder, built } of builds) {
    if (limits.signal?.aborted || (failedAfterMs !== null && !limits.keepGoing)) break;
    if (folders.length === 1) accept(built);
    const subject = subjectOf(folder, flags);
    subjects.push(subject);
    const row = built.ok
      ? await checkPackage(runners, folder, flags, own, subjects)
      : {
          tally: new Tally(subject),
          findings: [],
          doubts: { difference: null, untested: built.diagnostics.map(formatDiagnostic) },
        };
    rows.push(row);
    if (mainFailureOf(row) !== null) failedAfterMs ??= Date.now() - beganMs;
  }
  return {
    rows,
    failed: rows.findIndex((row) => mainFailureOf(row) !== null),
    failedAfterMs,
    tookMs: Date.now() - beganMs,
  };
}

/** A test that never waits ends the whole run, so the package is checked again without it. */
async function checkPackage(
  runners: Runners,
  folder: string,
  flags: Options,
  limits: CheckLimits,
  subjects: NamedSubject[],
): Promise<CheckRow> {
  const endless = new Map<string, string>();
  for (;;) {
    const subject = subjectOf(folder, flags, [...endless.keys()]);
    subjects.splice(-1, 1, subject);
    const abort = new AbortController();
    const { scenario } = subject;
    const {
      rows: [row],
    } = await runCheck(runners, [{ scenario }], {
      ...limits,
      signal: AbortSignal.any([abort.signal, limits.signal ?? []].flat()),
      onVerdict(_, verdict, tally) {
        const name = verdict.tested?.tests?.at(-1)?.name;
        if (verdict.first?.name !== "program-loop" || name === undefined || endless.has(name))
          return limits.onVerdict?.(subjects.length - 1, verdict, tally);
        endless.set(
          name,
          `it spins, or computes too long for one thread (${verdict.first.detail})`,
        );
        abort.abort();
      },
    });
    if (row === undefined) throw new RangeError("a check of one subject has one row");
    if (abort.signal.aborted) continue;
    const tests = [...endless].map(([name, unsimulated]) => ({
      name,
      passed: 0,
      failed: 0,
      unsimulated,
    }));
    row.tally.tested = addTested(row.tally.tested, { ...NOTHING_TESTED, tests });
    return row;
  }
}
