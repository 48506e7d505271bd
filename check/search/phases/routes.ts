/** Runs the trials of recorded requests. Each worker makes the same recording, and then tries its share of the routes. */

import type { Runner, Subject, TrialFinding, TrialsResult } from "../../../sim/runs/index.js";
import { hasAllRoutes, hasTrials, parseTrial } from "../../../sim/scenario/index.js";
import type { CheckLimits, Trials } from "./state.js";
import {
  FOUND_WRITE_TIME_MS,
  LEAST_TIME_MS,
  runOf,
  withNodeLines,
  withoutAccepted,
} from "./trials.js";

/** Each further share costs another start and another recording. */
const SHARES_MAX = 4;

/** Whether the user has asked for the routes. A document beside a write is mostly one that the check has found. */
export const areRoutesChosen = ({ scenario }: Subject): boolean =>
  scenario.workload?.tests !== undefined || hasTrials(scenario);

/** One result for all shares. A failure decides, then a run that has not worked, and then one without a verdict. */
export function merged(shares: readonly Trials[]): Trials | undefined {
  const results = shares.flatMap(({ result }) => result ?? []);
  const routes = results
    .flatMap((each) => each.routes ?? [])
    .sort((a, b) => a.position - b.position);
  const placeOf = ({ route }: TrialFinding): number =>
    routes.findIndex(({ name }) => name === route);
  const all = (name: "failures" | "warnings"): TrialFinding[] =>
    results.flatMap((each) => each[name]).sort((a, b) => placeOf(a) - placeOf(b));
  const sum = (name: "trials" | "missed" | "unrepeated"): number =>
    results.reduce((total, each) => total + each[name], 0);
  const [failure] = all("failures");
  const main =
    shares.find(({ result }) => failure !== undefined && result?.failures.includes(failure)) ??
    shares.find(({ result, verdict }) => result === undefined || verdict.doubts) ??
    shares.find(({ limit }) => limit !== undefined) ??
    shares[0];
  if (main?.result?.routes === undefined) return main;
  const result: TrialsResult = {
    ...main.result,
    routes,
    trials: sum("trials"),
    missed: sum("missed"),
    unrepeated: sum("unrepeated"),
    failures: all("failures"),
    warnings: all("warnings"),
  };
  const [first] = routes;
  const isVain = routes.every(({ untested }) => untested !== undefined);
  const limit = shares.find((each) => each.limit !== undefined)?.limit;
  const ofVain = `no route could be tried: ${first?.name} was not, because ${first?.untested}`;
  return { ...main, result, limit: limit ?? (isVain ? ofVain : undefined) };
}

/** `runMs` is about the real time of one start. A failure for which `takesAccepted` is true does not count. */
export async function runRoutes(
  runner: Runner,
  given: Subject,
  limits: CheckLimits,
  { beganMs, runMs }: { readonly beganMs: number; readonly runMs: number },
  takesAccepted: (finding: TrialFinding) => boolean,
): Promise<Trials | undefined> {
  const { hasUsualTime, exploration, onTrials } = limits;
  const { trial } = given.scenario.workload ?? {};
  const chosen = trial !== undefined && parseTrial(trial).kind === "routes" ? trial : "routes";
  const isWhole = hasAllRoutes(parseTrial(chosen));
  const ofChosen = hasUsualTime || !isWhole ? undefined : limits.timeMs;
  const timeMs = areRoutesChosen(given) ? ofChosen : (limits.timeMs ?? FOUND_WRITE_TIME_MS);
  const deadline =
    timeMs === undefined
      ? {}
      : {
          deadlineMs: Math.max(
            beganMs + timeMs,
            Date.now() + runMs + Math.min(timeMs, LEAST_TIME_MS),
          ),
        };
  const count = isWhole ? Math.min(runner.size, SHARES_MAX) : 1;
  const suppliablePorts = hasTrials(given.scenario) ? exploration?.suppliablePorts : undefined;
  const run = runOf(runner, given, limits);
  onTrials?.("recording the requests, and trying each route");
  const shares = Array.from({ length: count }, (_, index) =>
    run(chosen, {
      purpose: { kind: "trials", ...deadline, share: { index, count } },
      suppliablePorts,
    }),
  );
  const all = merged(await Promise.all(shares));
  const whole = all && withoutAccepted(all, takesAccepted);
  const [failure, ...further] = whole?.result?.failures ?? [];
  if (whole?.result === undefined || failure === undefined) return whole;
  if (failure.trial === chosen) return { ...whole, limit: undefined };
  // The report prints the shorter command only if it fails too.
  onTrials?.(`trying ${failure.route} alone`);
  const quickly = { purpose: { kind: "trials", skipsHealing: true } } as const;
  const runQuickly: typeof run = (name, extras) => run(name, { ...quickly, ...extras });
  const alone = await withNodeLines(await runQuickly(failure.trial), failure.trial, runQuickly);
  const { first } = alone.verdict;
  if (first?.trial?.trial !== failure.trial) return { ...whole, limit: undefined };
  const own = { ...first.trial, ...(failure.lasted && { lasted: failure.lasted }) };
  return {
    ...alone,
    verdict: { ...alone.verdict, first: { ...first, trial: own } },
    result: { ...whole.result, failures: [own, ...further] },
  };
}
