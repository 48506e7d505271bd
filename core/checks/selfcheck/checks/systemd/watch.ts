import { type Micros, SECOND } from "../../../../kernel/index.js";
import type { SystemdState } from "../../../../models/systemd/index.js";
import { checkBound, checkJobs, type JOB_INVARIANTS } from "./jobs.js";
import {
  checkEnd,
  checkJobResult,
  checkRequisite,
  checkRunningJobs,
  checkStanding,
  type OUTCOME_INVARIANTS,
} from "./outcomes.js";
import { checkReasons, type REASON_INVARIANTS } from "./reasons.js";
import {
  checkServiceChange,
  checkStay,
  restartDelay,
  restarts,
  type SERVICE_INVARIANTS,
  StartCounter,
} from "./services.js";
import {
  type HostView,
  hasJob,
  jobsOf,
  type Report,
  type Status,
  type Step,
  type SystemdHost,
  systemdOf,
} from "./step.js";
import {
  checkElapse,
  type Life,
  nextElapse,
  type TIMER_INVARIANTS,
  type TimerLife,
  timerUnit,
} from "./timers.js";
import { UnitGraph } from "./unit-graph.js";

export type PromiseInvariant =
  | keyof typeof JOB_INVARIANTS
  | keyof typeof OUTCOME_INVARIANTS
  | keyof typeof REASON_INVARIANTS
  | keyof typeof SERVICE_INVARIANTS
  | keyof typeof TIMER_INVARIANTS
  | "systemd-obeys";

const INACTIVE: Status = { active: "inactive", sub: "dead", result: "success", since: 0 };
const DOWN: ReadonlySet<string> = new Set(["inactive", "failed"]);
const SLACK: Micros = 1.5 * SECOND;
/** After this time without faults and changes, the rules for a host don't wait for anything. */
const REST: Micros = 30 * SECOND;

/** When the last fault ended. Infinity while one lasts. */
export interface Calm {
  since: Micros;
}

/** A command of an operator whose effect is to be checked. */
interface Command {
  readonly verb: string;
  readonly unit: string;
  readonly at: Micros;
  seen: boolean;
}

/**
 * Follows systemd on one host: its units' states, and its jobs after every step. At the end of a step it checks
 * what had to follow from it.
 */
export class SystemdWatch {
  readonly #host: SystemdHost;
  readonly #calm: Calm;
  readonly #report: Report<PromiseInvariant>;
  readonly #graph = new UnitGraph();
  readonly #statuses = new Map<string, Status>();
  /** When a unit last changed its state, or a job of it ended. */
  readonly #touchedAt = new Map<string, Micros>();
  readonly #lives = new Map<string, Life>();
  readonly #timers = new Map<string, TimerLife>();
  /** Timers that were started in this boot. */
  readonly #startedTimers = new Set<string>();
  readonly #starts = new Map<string, StartCounter>();
  /** Services that a stop or restart has been queued for since they started. */
  readonly #stopAsked = new Set<string>();
  /** Services that wait for their restart, with their NRestarts. */
  readonly #waits = new Map<string, number>();
  /** NRestarts of those that waited at the last look. */
  readonly #restarts = new Map<string, number>();
  /** Services whose start job was there when they began to stop. */
  readonly #startsFailing = new Set<string>();
  /** Services that have ended in this step, and with which result. */
  readonly #ended = new Map<string, string>();
  #step: Step | null = null;
  #jobs: Step["after"] = new Map();
  #commands: Command[] = [];
  /** When an operator last ran a command for a unit. */
  readonly #askedAt = new Map<string, Micros>();
  #booted: Micros = 0;
  /** Time of the last step that was checked. */
  #closedAt: Micros = 0;
  /** When the cloud-config was applied. After that, only units and operators cause jobs. */
  #configuredAt: Micros = Number.POSITIVE_INFINITY;
  /** `calm.since` at the look that found the host at rest. Null once something has happened on it. */
  #restsSince: Micros | null = null;

  constructor(host: SystemdHost, calm: Calm, report: Report<PromiseInvariant>) {
    this.#host = host;
    this.#calm = calm;
    this.#report = report;
  }

  #systemd(): SystemdState | null {
    return systemdOf(this.#host);
  }

  /** Whether fleet has run since the boot. It starts and stops units too. */
  #runsFleet(): boolean {
    return this.#statuses.has("fleet.service");
  }

  boot(at: Micros): void {
    this.#restsSince = null;
    this.#step = null;
    this.#jobs = new Map();
    this.#commands = [];
    this.#graph.forget();
    this.#touchedAt.clear();
    for (const known of [this.#statuses, this.#lives, this.#timers, this.#starts]) known.clear();
    this.#startedTimers.clear();
    this.#stopAsked.clear();
    this.#waits.clear();
    this.#restarts.clear();
    this.#ended.clear();
    this.#booted = at;
    this.#configuredAt = Number.POSITIVE_INFINITY;
  }

  configured(at: Micros): void {
    this.#configuredAt = at;
  }

  reloaded(at: Micros): void {
    this.close(at);
    this.#graph.forget();
    const step = this.#open(at);
    if (step !== null) step.isLoose = true;
    // OnActiveSec= counts from the reload, and triggers that were used up count again.
    this.#timers.clear();
  }

  /** An operator runs systemctl on the host. */
  command(verb: string, unit: string, at: Micros): void {
    const systemd = this.#systemd();
    if (systemd === null) return;
    // An earlier automatic restart can't have cancelled the jobs of this command.
    for (const name of this.#restarts.keys()) {
      this.#restarts.set(name, systemd.units.get(name)?.service?.restarts ?? 0);
    }
    this.#restsSince = null;
    this.#askedAt.set(unit, at);
    if (verb !== "start" && verb !== "reload") this.#stopAsked.add(unit);
    this.#commands.push({ verb, unit, at, seen: false });
  }

  unitIs(unit: string, to: Omit<Status, "since">, at: Micros): void {
    const step = this.#open(at);
    const systemd = this.#systemd();
    const from = this.#statuses.get(unit) ?? INACTIVE;
    const status = { since: at, ...to };
    this.#statuses.set(unit, status);
    const wasDown = DOWN.has(from.active);
    const isDown = DOWN.has(to.active);
    const life = this.#lives.get(unit) ?? { left: null, ended: null };
    this.#lives.set(unit, life);
    if (step === null || systemd === null) return;
    step.touched.add(unit);
    this.#touchedAt.set(unit, at);
    const view = this.#view(systemd);
    if (wasDown && !isDown && status.sub !== "auto-restart") step.started.add(unit);
    if (unit.endsWith(".timer")) this.#timerIs(view, unit, from, status);
    if (wasDown && !isDown) life.left = at;
    if (!wasDown && isDown) life.ended = at;
    if (unit.endsWith(".service")) this.#serviceIs(view, unit, from, status);
  }

  #serviceIs(view: HostView, unit: string, from: Status, to: Status): void {
    const isCalm = this.#calm.since < from.since;
    const settings = this.#graph.settings(view.systemd, unit);
    checkServiceChange(view, unit, from, to, isCalm, this.#report);
    const count = view.systemd.units.get(unit)?.service?.restarts ?? 0;
    const isNew = (DOWN.has(from.active) || from.sub === "auto-restart") && !DOWN.has(to.active);
    if (to.active === "deactivating" && from.active !== to.active) {
      if (this.#step !== null && hasJob(this.#step, unit)) this.#startsFailing.add(unit);
      else this.#startsFailing.delete(unit);
    }
    if (to.sub === "auto-restart") {
      this.#ended.delete(unit);
      this.#waits.set(unit, count);
      if (restarts(settings, from.result) === false) {
        this.#report("systemd-restart-policy", `${unit} restarts after ${from.result}`);
      }
      for (const job of this.#step?.after.values() ?? []) {
        if (job.unit !== unit || job.type !== "stop") continue;
        this.#report("systemd-restart-policy", `${unit} restarts although it is to stop`);
      }
    } else if (isNew) {
      this.#stopAsked.delete(unit);
      this.#countStart(view, unit, to.since);
    }
    if (from.sub === "auto-restart") {
      const delay = restartDelay(settings);
      const waited = to.since - from.since;
      const isAutomatic = count > (this.#waits.get(unit) ?? 0);
      this.#waits.delete(unit);
      if (isCalm && isAutomatic && delay !== null && waited < delay * 0.99 - 1_000) {
        const text = `${unit} restarted after ${(waited / SECOND).toFixed(1)} s`;
        this.#report("systemd-restart-delay", text);
      }
    } else if (!DOWN.has(from.active) && DOWN.has(to.active)) this.#ended.set(unit, to.result);
  }

  #countStart(view: HostView, unit: string, at: Micros): void {
    // fleet resets the limits of its units.
    if (this.#runsFleet()) return;
    let starts = this.#starts.get(unit);
    if (starts === undefined) {
      starts = new StartCounter();
      this.#starts.set(unit, starts);
    }
    if (starts.start(this.#graph.settings(view.systemd, unit), at)) return;
    this.#report("systemd-start-limit-holds", `${unit} started again in spite of its limit`);
  }

  #timerIs(view: HostView, timer: string, from: Status, to: Status): void {
    if (DOWN.has(from.active) && !DOWN.has(to.active)) {
      const again = this.#startedTimers.has(timer);
      this.#startedTimers.add(timer);
      this.#timers.set(timer, { started: to.since, again, elapsed: null });
    }
    if (to.sub !== "running") return;
    const now = this.#timers.get(timer);
    if (now === undefined) return;
    const unit = this.#lives.get(timerUnit(view, timer)) ?? { left: null, ended: null };
    const next = nextElapse(view, timer, now, this.#booted, from.since, unit);
    // A unit that started at the same moment may have done so after the timer had looked.
    if (this.#calm.since < this.#booted && unit.left !== from.since)
      checkElapse(timer, next, to.since, true, this.#report);
    now.elapsed = to.since;
  }

  jobEnded(unit: string, type: string, result: string, at: Micros): void {
    const step = this.#open(at);
    if (step === null) return;
    step.ended.push({ unit, type, result });
    step.touched.add(unit);
    this.#touchedAt.set(unit, at);
    const systemd = this.#systemd();
    const status = this.#statuses.get(unit) ?? INACTIVE;
    if (systemd !== null) {
      checkJobResult(this.#view(systemd), unit, type, result, status, this.#report);
      const count = systemd.units.get(unit)?.service?.restarts ?? 0;
      const isAutomatic =
        status.sub === "auto-restart" &&
        count > (this.#restarts.get(unit) ?? Number.POSITIVE_INFINITY);
      if (type === "stop" && result === "canceled" && isAutomatic) {
        this.#report("systemd-restart-policy", `the restart of ${unit} cancels its stop`);
      }
    }
    if (type === "stop" || type === "restart") this.#stopAsked.add(unit);
  }

  cycleBroken(at: Micros): void {
    const step = this.#open(at);
    if (step !== null) step.isLoose = true;
  }

  /** Begins a step, unless it has begun. Facts come when a step is over, so the jobs are those after it. */
  #open(at: Micros): Step | null {
    this.#restsSince = null;
    if (this.#step !== null && this.#step.at !== at) this.close(at);
    const systemd = this.#systemd();
    if (systemd === null) return null;
    this.#graph.refresh(systemd);
    const after = jobsOf(systemd);
    if (this.#step === null) {
      const before = this.#jobs;
      this.#step = {
        at,
        before,
        after,
        touched: new Set(),
        started: new Set(),
        ended: [],
        isLoose: false,
      };
    } else this.#step.after = after;
    return this.#step;
  }

  /** Checks the last step, unless it may go on at `at`. */
  close(at: Micros): void {
    const step = this.#step;
    if (step === null || step.at === at) return;
    this.#step = null;
    this.#jobs = step.after;
    const ended = new Map(this.#ended);
    this.#ended.clear();
    for (const job of step.after.values()) {
      if (job.type === "stop" || job.type === "restart") this.#stopAsked.add(job.unit);
    }
    const asked = new Set<string>();
    for (const [unit, at] of this.#askedAt) if (at >= this.#closedAt) asked.add(unit);
    for (const command of this.#commands) {
      command.seen ||= step.at >= command.at && step.touched.has(command.unit);
    }
    this.#closedAt = step.at;
    const systemd = this.#systemd();
    if (systemd === null) return;
    const view = this.#view(systemd);
    checkJobs(view, step, asked, this.#report);
    const isQuiet = step.at > this.#configuredAt && this.#calm.since < step.at - SLACK;
    if (isQuiet && !step.isLoose && !this.#runsFleet()) {
      checkReasons(view, step, asked, this.#report);
    }
    checkBound(view, step, this.#report);
    for (const { unit, result } of step.ended) {
      // A start that was given up is a failure too, although the unit stays inactive.
      const isGivenUp = result === "dependency" || result === "timeout";
      if (isGivenUp) checkEnd(view, step, unit, true, this.#report);
    }
    for (const unit of step.started) checkRequisite(view, step, unit, this.#report);
    for (const [unit, result] of ended) {
      const { active } = this.#statuses.get(unit) ?? INACTIVE;
      if (DOWN.has(active)) checkEnd(view, step, unit, active === "failed", this.#report);
      if (this.#stopAsked.has(unit)) continue;
      // A start that is refused by the start limit ends a service that is still stopping.
      const isRefused = step.ended.some((job) => job.unit === unit && job.result === "failed");
      if (isRefused && !this.#startsFailing.has(unit)) continue;
      if (!DOWN.has(this.#statuses.get(unit)?.active ?? "")) continue;
      if (systemd.units.get(unit)?.startLimitHit === true) continue;
      if (restarts(this.#graph.settings(systemd, unit), result) !== true) continue;
      this.#report("systemd-restart-policy", `${unit} doesn't restart after ${result}`);
    }
  }

  /** Checks what had to happen by now. */
  look(at: Micros): void {
    this.close(at);
    const systemd = this.#systemd();
    if (systemd === null || this.#step !== null) return;
    if (this.#restsSince === this.#calm.since && systemd.jobs.size === 0) return;
    const view = this.#view(systemd);
    const jobs = jobsOf(systemd);
    const has = (unit: string) => [...jobs.values()].some((job) => job.unit === unit);
    this.#restarts.clear();
    for (const unit of this.#waits.keys()) {
      this.#restarts.set(unit, systemd.units.get(unit)?.service?.restarts ?? 0);
      const { since, sub } = this.#statuses.get(unit) ?? INACTIVE;
      const delay = restartDelay(this.#graph.settings(systemd, unit));
      if (sub !== "auto-restart" || delay === null || this.#calm.since >= since || has(unit))
        continue;
      if (at > since + delay * 1.01 + SLACK) {
        this.#report("systemd-restart-delay", `${unit} still waits for its restart`);
      }
    }
    for (const [unit, status] of this.#statuses) {
      const isTimed = status.active === "activating" || status.active === "deactivating";
      if (!isTimed || !unit.endsWith(".service") || this.#calm.since >= status.since) continue;
      checkStay(view, unit, status, at, this.#report);
    }
    for (const [timer, life] of this.#timers) {
      const { sub, since } = this.#statuses.get(timer) ?? INACTIVE;
      const started = timerUnit(view, timer);
      const { active } = this.#statuses.get(started) ?? INACTIVE;
      if (sub === "running" && DOWN.has(active) && !has(started) && at - since > SLACK) {
        this.#report("systemd-timer-elapses", `${timer} doesn't notice the end of ${started}`);
      }
      if (sub !== "waiting" || this.#calm.since >= this.#booted || at === since) continue;
      // A timer that is to stop doesn't elapse any more.
      if (has(timer)) continue;
      const unit = this.#lives.get(timerUnit(view, timer)) ?? { left: null, ended: null };
      const next = nextElapse(view, timer, life, this.#booted, since, unit);
      checkElapse(timer, next, at, false, this.#report);
    }
    checkRunningJobs(view, jobs.values(), at, this.#report);
    if (at - this.#calm.since > 20 * SECOND) {
      checkStanding(view, [...jobs.values()], this.#touchedAt, at, this.#report);
    }
    this.#checkCommands(view, at, has);
    if (this.#isAtRest(view, at)) this.#restsSince = this.#calm.since;
  }

  /** Whether all rules for a host on which nothing happens have been checked, and none waits for a time or a file. */
  #isAtRest({ systemd, statuses, graph }: HostView, at: Micros): boolean {
    if (at - this.#calm.since <= REST || this.#commands.length > 0 || systemd.jobs.size > 0) {
      return false;
    }
    if (this.#waits.size + this.#timers.size > 0) return false;
    for (const touched of this.#touchedAt.values()) if (at - touched <= REST) return false;
    for (const [unit, { active }] of statuses) {
      if (active === "activating" || active === "deactivating") return false;
      if (graph.settings(systemd, unit).values.has("PathExists")) return false;
    }
    return true;
  }

  /** An operator's command must have an effect, unless the unit is already as wanted or can't start. */
  #checkCommands(view: HostView, at: Micros, has: (unit: string) => boolean): void {
    const old = this.#commands.filter((command) => at - command.at > SLACK);
    if (old.length === 0) return;
    this.#commands = this.#commands.filter((command) => !old.includes(command));
    for (const { verb, unit, seen, at: asked } of old) {
      if (seen || this.#calm.since >= asked || has(unit) || !isAccepted(view, unit)) continue;
      const isDown = DOWN.has(this.#statuses.get(unit)?.active ?? "inactive");
      if (verb === "restart" || (verb === "start" && isDown) || (verb === "stop" && !isDown)) {
        this.#report("systemd-obeys", `systemctl ${verb} ${unit} had no effect`);
      }
    }
  }

  #view(systemd: SystemdState): HostView {
    return { systemd, graph: this.#graph, statuses: this.#statuses };
  }
}

/** Whether systemd can't refuse a start of the unit. */
function isAccepted(view: HostView, unit: string): boolean {
  const along = new Set<string>();
  if (!canStart(view, unit, along)) return false;
  // An ordering cycle among the units is a reason to refuse.
  const left = new Set(along);
  const isFree = (name: string) =>
    ![...left].some((other) => other !== name && view.graph.isAfter(view.systemd, name, other));
  for (let free = [...left].find(isFree); free !== undefined; free = [...left].find(isFree)) {
    left.delete(free);
  }
  return left.size === 0;
}

/**
 * Whether a unit and those that it requires are loaded and don't contradict each other. Adds them to `visited`.
 */
function canStart(view: HostView, unit: string, visited: Set<string>): boolean {
  const { graph, systemd } = view;
  if (visited.has(unit)) return true;
  visited.add(unit);
  if (systemd.units.get(unit)?.load !== "loaded") return false;
  const { names, values } = graph.settings(systemd, unit);
  const isRefused = ["RefuseManualStart", "RefuseManualStop"].some((key) => values.has(key));
  if (isRefused || names.has("Conflicts") || names.has("Requisite")) return false;
  for (const kind of ["Requires", "BindsTo"]) {
    const required = names.get(kind) ?? [];
    if (graph.named(systemd, unit, kind).length < new Set(required).size) return false;
    if (!required.every((name) => canStart(view, name, visited))) return false;
  }
  return true;
}
