/** Runs the trials of recorded requests. Each worker makes the same recording, and then tries its share of the routes. */

import {
  type Runner,
  type Subject,
  type TrialFinding,
  type TrialsResult,
  verdictOf,
} from "../../../sim/runs/index.js";
import { hasAllRoutes, hasTrials, parseTrial, withTrial } from "../../../sim/scenario/index.js";
import { unlessAborted } from "../../search/index.js";
import { RouteWatcher } from "./route-progress.js";
import type { Trials, WebLimits } from "./trials.js";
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
export function merged(shares: readonly Trials[], isInterrupted = false): Trials | undefined {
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
  const isVain = !isInterrupted && routes.every(({ untested }) => untested !== undefined);
  const limit = shares.find((each) => each.limit !== undefined)?.limit;
  const ofVain = `no route could be tried: ${first?.name} was not, because ${first?.untested}`;
  return { ...main, result, limit: limit ?? (isVain ? ofVain : undefined) };
}

/** `runMs` is about the real time of one start. A failure for which `takesAccepted` is true does not count. */
export async function runRoutes(
  runner: Runner,
  given: Subject,
  limits: WebLimits,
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
  const watcher = new RouteWatcher(limits.onRoutes);
  const purpose = { kind: "trials", ...deadline, progressChannel: watcher.channelName } as const;
  const runs = Array.from({ length: count }, (_, index) =>
    run(chosen, { purpose: { ...purpose, share: { index, count } }, suppliablePorts }),
  );
  const ended = await Promise.all(runs.map((each) => unlessAborted(each, limits))).finally(() =>
    watcher.close(),
  );
  const subject = { ...given, scenario: withTrial(given.scenario, chosen) };
  const interrupted = (index: number): Trials[] => {
    const result = watcher.resultOf(index, count);
    return result
      ? [{ subject, verdict: verdictOf(limits.from ?? 1, null), result, limit: undefined }]
      : [];
  };
  const shares = ended.flatMap((share, index) => share ?? interrupted(index));
  const all = merged(shares, ended.includes(undefined));
  const whole = all && withoutAccepted(all, takesAccepted);
  const [failure, ...further] = whole?.result?.failures ?? [];
  if (whole?.result === undefined || failure === undefined) return whole;
  if (failure.trial === chosen) return { ...whole, limit: undefined };
  // The report prints the shorter command only if it fails too.
  onTrials?.(`trying ${failure.route} alone`);
  const quickly = { purpose: { kind: "trials", skipsHealing: true } } as const;
  const runQuickly: typeof run = (name, extras) => run(name, { ...quickly, ...extras });
  const alone = await unlessAborted(
    runQuickly(failure.trial).then((trials) => withNodeLines(trials, failure.trial, runQuickly)),
    limits,
  );
  const first = alone?.verdict.first;
  if (alone === undefined || first?.trial?.trial !== failure.trial)
    return { ...whole, limit: undefined };
  const own = { ...first.trial, ...(failure.lasted && { lasted: failure.lasted }) };
  return {
    ...alone,
    verdict: { ...alone.verdict, first: { ...first, trial: own } },
    result: { ...whole.result, failures: [own, ...further] },
  };
}
