/** Executes a run that the caller does not follow, and judges it in the programs' thread. */

import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  hashOfBeginning,
  hashOfFacts,
  JudgedRun,
  PropertyMistake,
  type WholeRun,
  type WholeRunResult,
  withRecovery,
} from "../../runs/index.js";
import { runsGoTests, secretsOf } from "../../scenario/index.js";
import { SHARED, strideOf } from "../../simulation/index.js";
import { CallHashes } from "./call-hashes.js";
import { setProbes } from "./probes.js";
import { loadProperties, takePrinted } from "./properties.js";
import type { Checks, Run } from "./run.js";
import { Tap } from "./tap.js";
import { outside } from "./turn.js";

type Begin = (checks: Checks) => Run;

/** Advances until the run ends or `nextStop` returns null. Returns false if a program is stuck. */
async function drive(
  run: Run,
  shared: Int32Array,
  nextStop: () => Micros | null,
): Promise<boolean> {
  for (let stop = nextStop(); stop !== null; stop = nextStop()) {
    const until = Math.min(stop, run.simulation.endsAt);
    const isStuck = await new Promise((resolve) =>
      run.advance(until, (_, stuck) => resolve(stuck)),
    );
    if (isStuck) return false;
    Atomics.add(shared, SHARED.seconds, 1);
    if (run.simulation.isStopped || until >= run.simulation.endsAt) break;
  }
  return true;
}

/** Returns null if a program is stuck. @throws if the properties cannot be loaded */
export async function runWhole(
  { origin, options, until = Infinity, isInspected, followed, probes = [], callHashes }: WholeRun,
  shared: Int32Array,
  begin: Begin,
): Promise<WholeRunResult | null> {
  const { scenario } = origin;
  const facts: LogRecord[] = [];
  const record = (each: LogRecord) =>
    void ((isInspected || each.type === "fact") && facts.push(each));
  if (options === null) {
    const run = begin({ observer: { record } });
    if (callHashes !== undefined) run.callHashes = new CallHashes(callHashes);
    if (isInspected) run.inspectedUntil = until;
    if (isInspected && !runsGoTests(scenario))
      run.tap = new Tap(run, secretsOf(scenario).mask, followed);
    const nextStop = (): Micros | null =>
      run.at < until
        ? Math.min(run.at + strideOf(scenario, run.at, SECOND), run.isInspected ? until : Infinity)
        : null;
    const { tap } = run;
    const removeProbes =
      tap !== null && probes.length > 0 ? outside(() => setProbes(probes, tap)) : undefined;
    if (!(await drive(run, shared, nextStop).finally(removeProbes))) return null;
    return isInspected
      ? { evidence: { records: facts, ...outside(() => run.inspect()) } }
      : { facts, callHashes: run.callHashes?.values, differentCall: run.callHashes?.difference };
  }
  const properties = options.modules && (await loadProperties(options.modules));
  const { hashesBefore } = options;
  const needsCalls = options.keepsFacts || hashesBefore !== undefined;
  const needsFacts = needsCalls || options.hashesFailure;
  let run!: Run;
  const judged = new JudgedRun(origin, { ...options, properties }, (_, observer) => {
    const keeping: Checks["observer"] = {
      record(each) {
        record(each);
        observer?.record(each);
      },
      communicated: (...given) => observer?.communicated?.(...given),
      reachedPoint: (...given) => observer?.reachedPoint?.(...given),
    };
    run = begin({ observer: needsFacts ? keeping : observer });
    if (needsCalls)
      run.callHashes = new CallHashes([], options.keepsFacts ? undefined : hashesBefore);
    return run.simulation;
  });
  let mistake: string | undefined;
  run.onSettled = (at) => {
    try {
      outside(() => judged.watched?.settle(at));
    } catch (error) {
      if (!(error instanceof PropertyMistake)) throw error;
      mistake = error.message;
      run.simulation.stop();
    }
  };
  if (!(await drive(run, shared, () => judged.nextStop))) return null;
  const printed = takePrinted();
  if (mistake !== undefined) return { mistake, printed };
  // The verdict adds facts of its own.
  const kept = options.keepsFacts && {
    facts: [...facts],
    endedAt: run.at,
    callHashes: run.callHashes?.values,
  };
  const ended = outside(() => judged.verdict(false));
  const recovery = outside(() => judged.recoveryAfter(ended));
  // The properties are about the run, which is over.
  run.onSettled = () => {};
  if (!(await drive(run, shared, () => outside(() => recovery?.nextStop ?? null)))) return null;
  const verdict = outside(() => withRecovery(ended, recovery));
  const hashed = options.hashesFailure && verdict.failed && { factsHash: hashOfFacts(facts) };
  const begun = hashesBefore !== undefined && {
    beginningHash: hashOfBeginning(facts, run.callHashes?.values ?? [], hashesBefore),
  };
  return { verdict: { ...verdict, ...hashed, ...begun }, printed, ...kept };
}
