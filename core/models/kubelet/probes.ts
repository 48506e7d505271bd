/** The probes of a container: `doProbe` in prober/worker.go. */
import { type Micros, SECOND } from "../../kernel/index.js";
import {
  type Member,
  NEVER,
  PROBES,
  type ProbeName,
  type ProbeRules,
  type Prober,
  type Step,
  wantSync,
} from "./state.js";

/** A startup probe holds the others back. While a container stops, only its readiness is probed. */
function isActive({ state }: Member, name: ProbeName): boolean {
  if (state.phase !== "running" || !state.isNoticed) return false;
  if (name !== "readinessProbe" && (state.stop !== null || state.failure !== null)) return false;
  return state.hasStarted === (name !== "startupProbe");
}

/** The first tick that is not before this time. */
function tickFrom({ tickAt }: Prober, { periodSeconds }: ProbeRules, time: Micros): Micros {
  const period = periodSeconds * SECOND;
  return tickAt >= time ? tickAt : tickAt + Math.ceil((time - tickAt) / period) * period;
}

function* probersOf({ rules, state }: Member): Generator<[ProbeName, Prober, ProbeRules]> {
  for (const name of PROBES) {
    const [prober, probe] = [state.probers[name], rules[name]];
    if (prober !== undefined && probe !== undefined) yield [name, prober, probe];
  }
}

/** When the next probe of a container begins by itself. */
export function nextProbe(member: Member): Micros {
  let next = NEVER;
  for (const [name, prober] of probersOf(member))
    if (isActive(member, name) && !prober.isBusy) next = Math.min(next, prober.tickAt);
  return next;
}

/** The workers begin when the pod's volumes are mounted. */
export function beginTicks({ now }: Step, member: Member): void {
  for (const [, prober] of probersOf(member)) prober.tickAt = now;
}

/** Drops the ticks that have passed while a probe was held back. Call it before anything that can release one. */
export function skipTicks({ now }: Step, member: Member): void {
  for (const [name, prober, probe] of probersOf(member)) {
    if (isActive(member, name)) continue;
    if (prober.tickAt < now && member.state.isNoticed) prober.hasSeen = true;
    prober.tickAt = tickFrom(prober, probe, now);
  }
}

/** Begins the probes that are due. A tick that comes during a probe is kept, as by Go's ticker. */
export function probe(step: Step, member: Member): void {
  const { now } = step;
  const { index, state } = member;
  for (const [action, prober, rules] of probersOf(member)) {
    if (!isActive(member, action) || prober.isBusy) continue;
    if (prober.tickAt > now && !prober.isTriggered) continue;
    if (prober.isTriggered) prober.tickAt = now;
    prober.tickAt = tickFrom(prober, rules, now + 1);
    prober.isTriggered = false;
    // The worker announces a new container as unready. That causes a sync, which triggers the probe once more.
    if (action === "readinessProbe" && !prober.hasSeen) wantSync(step, now);
    prober.hasSeen = true;
    // The pod's status has the start only in whole seconds.
    const age = now - (state.startedAt - (state.startedAt % SECOND));
    if (age < rules.initialDelaySeconds * SECOND) continue;
    prober.isBusy = true;
    const limit = rules.timeoutSeconds * SECOND;
    step.effects.push({ kind: "act", container: index, start: state.starts, action, limit });
  }
}

/** A new process begins without the results of the one before. */
export function resetProbes(member: Member): void {
  for (const [, prober] of probersOf(member))
    Object.assign(prober, {
      isTriggered: false,
      hasSeen: false,
      isBusy: false,
      lastResult: null,
      resultRun: 0,
    });
}

/** A result counts only after so many equal ones in a row. */
export function takeResult(step: Step, member: Member, action: ProbeName, problem: string): void {
  const { index: container, state } = member;
  const [prober, rules] = [state.probers[action], member.rules[action]];
  if (prober === undefined || rules === undefined) throw new Error(`${action} was never begun`);
  prober.isBusy = false;
  if (!isActive(member, action)) return;
  const hasPassed = problem === "";
  prober.resultRun = prober.lastResult === hasPassed ? prober.resultRun + 1 : 1;
  prober.lastResult = hasPassed;
  if (!hasPassed && prober.resultRun === 1)
    step.effects.push({
      kind: "event",
      container,
      event: { reason: "probe-failed", action, problem },
    });
  if (prober.resultRun < (hasPassed ? rules.successThreshold : rules.failureThreshold)) return;
  if (action === "readinessProbe") {
    if (state.isReady !== hasPassed) wantSync(step, step.now);
    state.isReady = hasPassed;
  } else if (!hasPassed) {
    state.failure = { action, problem };
    wantSync(step, step.now);
  } else if (action === "startupProbe") {
    state.hasStarted = true;
    wantSync(step, step.now);
  }
}
