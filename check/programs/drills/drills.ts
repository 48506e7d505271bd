/**
 * A drill is one ordinary event in a short run of its own, such as a restart of the database. Random faults seldom leave a service
 * alone after such an event, and the next restart then hides that it had not recovered. All drills run, so no failure hides another.
 */

import { type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  inOrder,
  type Job,
  lacksNodeLines,
  outageIn,
  type Runner,
  type RunTask,
  type RunVerdict,
  roomIn,
  type Subject,
  type Survey,
} from "../../../sim/runs/index.js";
import {
  type FaultPlan,
  faultPlan,
  faultRow,
  parseFaultPlan,
  rolesOf,
  type Scenario,
  SLOW_START,
  whyNoStagedFaults,
  withNextOnly,
  writeDuration,
} from "../../../sim/scenario/index.js";
import { unlessLimited } from "../../search/index.js";
import { endingWhenKept, withAuditAt, withLimitsFor } from "../early-audit.js";
import { type DrillEvent, eventsOf, nodeLossesOf, restartOf, type Strike } from "./events.js";
import { Repeats } from "./repeats.js";

/** A drill, and its verdict once it has run. */
export interface Drill {
  readonly name: string;
  readonly event: DrillEvent;
  readonly plan: FaultPlan;
  /** When its faults have ended. */
  readonly calmFrom: Micros;
  /** Absent if it has a whole rollout. It then repeats the run of `seed` until its event. */
  readonly auditAt?: Micros;
  readonly seed?: number;
  verdict?: RunVerdict;
  /** Present if its run has failed, but that is only worth this warning. */
  excuse?: string | undefined;
}

export const hasKeptWrites = (verdict: RunVerdict | undefined): verdict is RunVerdict =>
  verdict?.failed === false && verdict.audit?.outcome === "kept";

/** The client writes for so long before the event, and after it. */
const WRITING: Micros = 4 * SECOND;
/** As before a rollout, so that the replicas of pods have found each other. */
const REPLICATING: Micros = 15 * SECOND;
/** With the time of the audit, this lets a timeout of 60 s expire twice. The client stops once the service is back. */
const WRITING_AFTER_FAILOVER: Micros = 100 * SECOND;
/** A script that polls its database less often than this is not slowed down. */
const SLOW_STARTS: Micros = 10 * SECOND;

/** Whether a fault strikes one unit of its host. A plan refuses a unit for any other fault. */
const strikesUnit = (kind: Strike["kind"]): boolean => "unit" in faultRow({ kind }).parameters;

/** Null if a search has drills. */
export function whyNoDrills(given: Scenario, survey: Survey = {}): string | null {
  // Its upgrade has replaced the containers as `docker compose up` does, which a drill would contradict.
  const isOfCompose = given.procfile?.next?.services !== undefined;
  const scenario = withNextOnly(given);
  if ((scenario.pods?.next ?? scenario.procfile?.next) !== undefined || isOfCompose)
    return "the check has an upgrade";
  if (scenario.pods !== undefined) return null;
  const reason = whyNoStagedFaults(scenario);
  if (reason !== null) return reason;
  // An anomaly needs no fault, but would be blamed on the event of the drill in which it shows.
  if (scenario.workload?.transactions) return "the seeds test transactions better";
  if (!rolesOf(scenario).some(({ kind }) => kind === "application"))
    return "they need a Procfile, a Compose file or a Butane config";
  return eventsOf(scenario, survey).length > 0 ? null : "the seeds test a cluster better";
}

/** Empty if {@link whyNoDrills} has a reason. @param firstRun - what the run without faults has found */
export function drillsOf(scenario: Scenario, firstRun: Survey): Drill[] {
  const { faults, pods } = scenario;
  if (whyNoDrills(scenario, firstRun) !== null) return [];
  const readyAt = Math.ceil((firstRun.readyAt ?? 0) / SECOND) * SECOND;
  if (pods !== undefined) {
    const at = readyAt + (firstRun.onlyReads ? WRITING : REPLICATING);
    return nodeLossesOf(scenario, firstRun).map((event) => drillAt(scenario, at, event));
  }
  if (faults.kind !== "budget") return [];
  const at = Math.max(faults.budget.from, readyAt + WRITING);
  return eventsOf(scenario, firstRun).map((event) => drillAt(scenario, at, event));
}

/** The drill in which all strikes of an event begin at this time. */
export function drillAt(scenario: Scenario, at: Micros, event: DrillEvent): Drill {
  const { name, strikes } = event;
  const calmFrom = at + Math.max(...strikes.map(({ duration }) => duration));
  const entries = strikes.map(({ kind, role: { host, unit }, duration }) => ({
    kind,
    host,
    at: writeDuration(at),
    for: writeDuration(duration),
    ...(strikesUnit(kind) && { unit }),
    // A host has one such drill, so it leaves nothing to chance.
    ...(kind === "crash" && { lose_unsynced: "100%" }),
  }));
  const writing = event.kind === "failover" ? WRITING_AFTER_FAILOVER : WRITING;
  const auditAt = Math.floor(calmFrom / SECOND) * SECOND + writing;
  const plan = parseFaultPlan(JSON.stringify(entries), name, withAuditAt(scenario, auditAt));
  if (!plan.ok) throw new Error(`the drill "${name}" has ${plan.diagnostics[0]?.found}`);
  return { name, event, plan: plan.value, calmFrom, auditAt };
}

/** A service that stays down after a drill cannot show what the drill has lost. This drill restarts it afterwards, as an operator would. */
export function withRestart(scenario: Scenario, { name, plan, auditAt }: Drill): Drill {
  if (auditAt === undefined) throw new Error(`no restart can follow the drill "${name}"`);
  const event = restartOf(scenario);
  const restart = drillAt(scenario, auditAt, { ...event, name: `${name} and ${event.name}` });
  const faults = [...plan.faults, ...restart.plan.faults].map((fault, id) => ({ ...fault, id }));
  return { ...restart, plan: faultPlan(faults) };
}

/** The same drill, in which the user's servers take seconds to start. A container also comes after those that it depends on. */
export function withSlowStarts(scenario: Scenario, { event, plan }: Drill): Drill {
  const isOwn = ({ role }: Strike): boolean => role.kind === "application";
  const later = event.strikes.map((strike) => {
    const starts = isOwn(strike) ? Math.max(1, strike.role.compose?.rank ?? 0) : 0;
    return { ...strike, duration: strike.duration + starts * SLOW_START };
  });
  const duration = Math.max(...later.map((strike) => strike.duration)) + SLOW_STARTS;
  const slow = later
    .filter(isOwn)
    .map(({ role }): Strike => ({ kind: "slow-start", role, duration }));
  return drillAt(scenario, plan.faults[0]?.at ?? 0, { ...event, strikes: [...later, ...slow] });
}

/** An even seed follows XFS, which promises less than ext4. Each fifth one would pay for a cold start. */
export const seedOfDrills = (from: number): number =>
  from + ([2, 4, 6, 8, 12].find((last) => last >= from % 10) ?? 2) - (from % 10);

/** @param from - the first seed of the check */
export function taskOf(subject: Subject, { plan, auditAt, seed }: Drill, from = 1): RunTask {
  if (seed !== undefined)
    return {
      ...subject,
      scenario: withLimitsFor(plan, subject.scenario),
      seed,
      plan,
      ends: "failure",
    };
  const short = endingWhenKept({ ...subject, scenario: withAuditAt(subject.scenario, auditAt) });
  return { ...short, seed: seedOfDrills(from), plan, ends: "failure" };
}

/** The script that names the lines of a real Node changes the run. So its lines count only if the outage has the same cause. */
async function withNodeLines(
  runner: Runner,
  task: RunTask,
  verdict: RunVerdict,
  signal: AbortSignal | undefined,
): Promise<RunVerdict> {
  const { scenario } = task;
  const workload = scenario.workload && { ...scenario.workload, findsNodeLines: true as const };
  const { audit } = await runner.run({ ...task, scenario: { ...scenario, workload } }, signal);
  const outage = outageIn(audit);
  if (outage === undefined || verdict.audit?.outcome !== "unavailable") return verdict;
  if (outage.kind !== verdict.audit.outage?.kind) return verdict;
  return { ...verdict, audit: { ...verdict.audit, outage } };
}

interface DrillLimits {
  readonly from?: number | undefined;
  readonly triesPrograms?: boolean | undefined;
  /** How many drills run side by side, unless the runner has a queue. Default: 1. */
  readonly lanes?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Says why the failure of a drill is only worth a warning. It may make further runs. */
  readonly excuseFor?: (drill: Drill, verdict: RunVerdict) => Promise<string | undefined>;
  /** Called before the first drill, and after each. */
  readonly onDrills?: ((drills: readonly Drill[]) => void) | undefined;
}

/** The drill in which a server that exits without its database is started most often. */
const isLongest = ({ event }: Drill): boolean => event.kind === "late";

/** Gives each drill that lacks it its verdict, up to the first one that says nothing about the programs. */
export async function runDrills(
  runner: Runner,
  subject: Subject,
  drills: readonly Drill[],
  { from, triesPrograms = false, lanes = 1, signal, excuseFor, onDrills }: DrillLimits,
): Promise<void> {
  const open = drills.filter(({ verdict }) => verdict === undefined);
  if (open.length === drills.length) onDrills?.(drills);
  const repeats = triesPrograms ? new Repeats(runner, drills, signal) : undefined;
  const run = (drill: Drill, abort: AbortSignal | undefined): Promise<RunVerdict> =>
    runner.run({ ...taskOf(subject, drill, from), ...repeats?.wishesFor(drill) }, abort);
  // The longest drill begins first, and takes one of the lanes. Its row keeps its place.
  const early = new Map(
    open
      .filter((drill) => lanes > 1 && isLongest(drill))
      .map((drill) => [drill, run(drill, signal)]),
  );
  for (const verdict of early.values()) verdict.catch(() => {});
  const jobs = open.map(
    (drill): Job<readonly [Drill, RunVerdict]> =>
      async function* (abort) {
        yield [drill, await (early.get(drill) ?? run(drill, abort))];
      },
  );
  // In a full pool, a further run only waits for the next free thread. In a larger pool, it would start a cold one.
  const spare = runner.size > lanes ? lanes - early.size : lanes;
  const width = (): number => (runner.isShared ? runner.size : spare);
  for await (const [drill, result] of inOrder(jobs, width, signal)) {
    const task = taskOf(subject, drill, from);
    const own = unlessLimited(result, task.scenario);
    if (own.failed && !own.doubts) drill.excuse = await excuseFor?.(drill, own);
    const verdict = (await repeats?.confirmed(drill, task, own)) ?? own;
    const hasSameCause = (other: Drill): boolean =>
      outageIn(other.verdict?.audit)?.kind === outageIn(verdict.audit)?.kind;
    const wantsLines = lacksNodeLines(verdict.audit) && !drill.excuse && !drills.some(hasSameCause);
    drill.verdict = wantsLines ? await withNodeLines(runner, task, verdict, signal) : verdict;
    onDrills?.(drills);
    // After a rate limit, all drills begin again with fewer writes.
    const lacksRoom = roomIn(verdict.audit) && subject.scenario.workload?.maxWrites === undefined;
    if (verdict.doubts !== undefined || lacksRoom) return;
  }
}
