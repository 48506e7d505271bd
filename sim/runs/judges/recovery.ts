/**
 * The built-in property `recovery`: no problem that `orrery explain` reports outlasts the time that the cluster gets to recover.
 *
 * A run may end in the middle of a reboot or a failover. So if anything is wrong at its end, it goes on without a log, until that
 * has ended or the time is over. The run itself, its log and its expectations stay as they are.
 */
import { isDeepStrictEqual } from "node:util";
import { MINUTE, type Micros, RECOVERY, SECOND } from "../../../core/kernel/index.js";
import {
  disturbances,
  hostsWith,
  lossesIn,
  type Problem,
  storyOf,
} from "../../../viz/analysis/incident/index.js";
import { facts, Timeline } from "../../../viz/analysis/timeline/index.js";
import { needsNoOs } from "../../daemons/index.js";
import { drawFaultPlan } from "../../faults/index.js";
import { runsGoTests, type Scenario } from "../../scenario/index.js";
import { type Run, Simulation, strideOf } from "../../simulation/index.js";
import type { Broken } from "../properties/broken.js";
import { type RunOrigin, runHeader } from "../run.js";
import { unexpectedAmong } from "./expected-harm.js";

/** Covers the usual timeouts of failovers, and the longest reboot that `explain` takes for an ordinary one. */
const PATIENCE_MIN: Micros = 10 * MINUTE + SECOND;

/** The time for the units of a host to stop before its reboot. */
const SHUTDOWN_MAX: Micros = 3 * MINUTE + SECOND;

/** The first look comes after this time, and each further one after twice as long, because a look reads the whole log. */
const FIRST_LOOK: Micros = 10 * SECOND;

/** The facts with which a scenario begins a disturbance. Others are effects of a release or a setting. */
const ORDERS: readonly string[] = ["fault.begin", "operator.action"];

/** How a run has ended. */
export type RecoveryResult =
  /** Nothing is wrong at its end. */
  | { readonly kind: "healthy" }
  /** Only what its scenario expects is wrong, or what an action or a fault still keeps away. */
  | { readonly kind: "expected" }
  /** Its problems have ended within this time after its end. */
  | { readonly kind: "late"; readonly within: Micros }
  /** It was interrupted before that was known. */
  | { readonly kind: "stopped" }
  | { readonly kind: "broken"; readonly broken: Broken };

/** The built-in client, rehearsals and Go's tests have judges of their own for what must return. */
const judgesRecovery = (scenario: Scenario): boolean =>
  scenario.workload === undefined &&
  scenario.rehearsal === undefined &&
  scenario.pods === undefined &&
  !runsGoTests(scenario) &&
  !scenario.allowUntested?.includes(RECOVERY);

/** How `RunVerdict.broken` names the property. */
export const RECOVERY_LABEL = `eventually: ${RECOVERY}`;

/** An empty log for the records of a run; null if the property does not apply to that run. */
export function timelineForRecovery(origin: RunOrigin): Timeline | null {
  const { scenario, seed } = origin;
  if (!judgesRecovery(scenario)) return null;
  const plan = origin.plan ?? drawFaultPlan(scenario, seed);
  return needsNoOs(scenario, plan) ? null : new Timeline(runHeader({ ...origin, plan }));
}

/** Judges a run that has reached its end. Advance the run to `nextStop` until that is null, and then read `result`. */
export class Recovery {
  readonly #simulation: Simulation;
  readonly #endedAt: Micros;
  readonly #deadline: Micros;
  readonly #patience: Micros;
  /** The hosts that were not up at the end. A reboot becomes a problem only once it has taken too long. */
  readonly #absent: Set<string>;
  /** Until then, a host that has fallen back from a release may install it again. */
  readonly #watchUntil: Micros;
  readonly #wasWell: boolean;
  readonly #log: Timeline;
  /** The log, and what has happened since. */
  #timeline: Timeline;
  #nextLook: Micros;
  #result: RecoveryResult | null = null;

  /** Null if the property does not apply, as to a world of daemons alone. @param timeline - the log of the run, which is not changed */
  static of(run: Run, timeline: Timeline): Recovery | null {
    const applies = run instanceof Simulation && judgesRecovery(run.scenario);
    return applies ? new Recovery(run, timeline) : null;
  }

  private constructor(simulation: Simulation, timeline: Timeline) {
    const { at, scenario, activeFaults } = simulation;
    this.#simulation = simulation;
    this.#log = timeline;
    this.#timeline = timeline;
    this.#endedAt = at;
    this.#nextLook = at + FIRST_LOOK;
    this.#patience = scenario.hosts.reduce(
      (most, { boot }) => Math.max(most, boot.high + SHUTDOWN_MAX),
      PATIENCE_MIN,
    );
    // A fault that ends later than that counts as permanent.
    const ends = [...activeFaults.values()].map((fault) => fault.at + fault.duration);
    const calm = Math.max(at, ...ends.filter((end) => end <= at + this.#patience));
    const retry = (scenario.update?.checks.first.high ?? 0) + this.#patience;
    const releases = lossesIn(timeline).filter(({ kind }) => kind === "release");
    this.#watchUntil = Math.max(0, ...releases.map(({ to }) => (to === null ? 0 : to + retry)));
    this.#deadline = Math.max(calm + this.#patience, this.#watchUntil);
    const rebooting = timeline.latest.hosts.filter(({ power }) => power === "rebooting");
    this.#absent = new Set(rebooting.map(({ name }) => name));
    this.#wasWell = this.#absent.size === 0 && this.#open().length === 0;
    if (this.#isSettled()) {
      this.#result = { kind: this.#open().length === 0 ? "healthy" : "expected" };
      return;
    }
    const later = timeline.withoutEnd();
    this.#timeline = later;
    simulation.lookAhead(this.#deadline, {
      record: (record) => {
        later.append(record);
        if (record.kind === "host.up") this.#absent.delete(record.host);
      },
    });
  }

  /** The time to advance to; null if the result is known. */
  get nextStop(): Micros | null {
    const { at, scenario, isStopped } = this.#simulation;
    if (this.#result !== null || isStopped || at >= this.#deadline) return null;
    if (at >= this.#nextLook) {
      this.#notePresent();
      if (this.#isSettled()) return null;
      this.#nextLook = at + (at - this.#endedAt);
    }
    return Math.min(at + strideOf(scenario, at, SECOND), this.#nextLook, this.#deadline);
  }

  get result(): RecoveryResult {
    this.#result ??= this.#conclude();
    return this.#result;
  }

  /** A log lasts until its last record, and a cluster that sleeps or is dead writes none. */
  #notePresent(): void {
    const timeline = this.#timeline;
    const seq = timeline.store.seq(timeline.length - 1);
    const { at } = this.#simulation;
    const data = { hosts: [] };
    timeline.append({
      seq,
      at,
      host: "",
      type: "checkpoint",
      kind: "checkpoint",
      data,
      cause: null,
    });
  }

  #conclude(): RecoveryResult {
    this.#notePresent();
    const waited = this.#simulation.at - this.#endedAt;
    const [worst] = this.#lasting();
    if (this.#simulation.isStopped && !this.#isSettled()) return { kind: "stopped" };
    if (worst !== undefined) return { kind: "broken", broken: this.#brokenBy(worst, waited) };
    if (this.#open().length > 0) return { kind: "expected" };
    return this.#wasWell ? { kind: "healthy" } : { kind: "late", within: waited };
  }

  /** The problem is told as the log of the run shows it, if it does. */
  #brokenBy(problem: Problem, waited: Micros): Broken {
    const log = this.#log;
    const logged = lossesIn(log).find(
      ({ kind, names, to }) =>
        to === null && kind === problem.kind && isDeepStrictEqual(names, problem.names),
    );
    const { sentence } = logged ? storyOf(log, logged) : storyOf(this.#timeline, problem);
    const index = Math.min((logged ?? problem).index, log.seekTime(this.#endedAt));
    return {
      kind: "eventually",
      name: RECOVERY,
      detail: `${sentence}; it still lasted ${Math.floor(waited / MINUTE)} min after the end of the run`,
      at: this.#endedAt,
      claims: [log.store.seq(index)],
    };
  }

  #isSettled(): boolean {
    const isWatched = this.#simulation.at < this.#watchUntil;
    return !isWatched && this.#absent.size === 0 && this.#lasting().length === 0;
  }

  /** The problems that had begun by the end of the run, and have not ended. Programs and daemons have judges of their own. */
  #open(): readonly Problem[] {
    const timeline = this.#timeline;
    const starts = [...facts(timeline, ["program.started", "host.daemon-started"])];
    const own = new Set(starts.map(({ fields }) => fields.unit));
    return lossesIn(timeline).filter(
      ({ kind, from, to, names }) =>
        to === null &&
        from <= this.#endedAt &&
        kind !== "property" &&
        !(kind === "unit" && names.every((name) => own.has(name))),
    );
  }

  #lasting(): readonly Problem[] {
    const open = this.#open();
    if (open.length === 0) return open;
    const away = this.#hostsAway();
    return unexpectedAmong(open, this.#simulation.scenario, this.#timeline).filter(
      (problem) => !this.#isOrdered(problem, away),
    );
  }

  /** Whether a problem only repeats what the scenario does to some hosts. The cluster must work without them. */
  #isOrdered(problem: Problem, away: ReadonlySet<string>): boolean {
    const { kind, isTotal } = problem;
    if (kind === "quorum" || isTotal) return false;
    const hosts = hostsWith(problem);
    if (hosts.length > 0 && hosts.every((host) => away.has(host))) return true;
    return storyOf(this.#timeline, problem).rootCause.kind === "removed-member-restarted";
  }

  /** The hosts that an operator has switched off or cut off, or that have a permanent fault. */
  #hostsAway(): ReadonlySet<string> {
    const simulation = this.#simulation;
    const passing = [...simulation.activeFaults.values()]
      .filter(({ at, duration }) => at + duration <= this.#endedAt + this.#patience)
      .map(({ id }) => String(id));
    const disturbed = disturbances(this.#timeline)
      .filter(({ to, fact }) => to === null && ORDERS.includes(fact.kind))
      .filter(({ fact }) => fact.kind !== "fault.begin" || !passing.includes(fact.fields.id))
      .flatMap(({ hosts, others }) =>
        0 < others.length && others.length < hosts.length ? others : hosts,
      );
    const off = simulation.scenario.hosts.filter(({ index }) => simulation.isSwitchedOff(index));
    return new Set([...disturbed, ...off.map(({ name }) => name)]);
  }
}
