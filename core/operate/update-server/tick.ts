import { DAY, MINUTE, type Micros } from "../../kernel/index.js";
import { checkHalt, type ServiceFact } from "../../models/update/index.js";
import { follow, forgetHosts } from "./hosts.js";
import { judgeByControlGroup, judgeSilence } from "./losses.js";
import { haltingRollouts } from "./missing.js";
import { watchPlaces } from "./places.js";
import { halted, watchRollouts } from "./rollouts.js";
import { seatHosts } from "./seats.js";
import { CHECK_ROUND, MISSED_AFTER } from "./silence.js";
import { type AppScope, appScopes, isFixed, type Step } from "./step.js";
import { obeyStops, reviewHalts } from "./stops.js";

/** The time between two ticks. */
export const TICK: Micros = MINUTE;

/** Without a tick for this long, the service was down. */
const BREAK: Micros = 10 * TICK;

/** A comparison walks over all hosts, and a loss takes hours to show. */
const COMPARED_EVERY: Micros = 5 * TICK;

/** Does what no request causes: it notices silence, expires hosts and counts them. */
export function tick(step: Step): void {
  const { state, now } = step;
  if (now - state.tickedAt > BREAK) returnFromBreak(step);
  const compares = isFixed(state) && state.tickedAt < now - (now % COMPARED_EVERY);
  state.tickedAt = now;
  for (const [key, { at }] of state.strays) if (now - at > DAY) state.strays.delete(key);
  for (const scope of appScopes(state)) {
    const hasNewSilence = isFixed(state) && watchPlaces(step, scope);
    reviewHalts(step, scope);
    if (compares || hasNewSilence) judgeByControlGroup(step, scope);
    if (step.decided === undefined) checkHalts(step, scope);
    expire(step, scope);
    seatHosts(step, scope);
    watchRollouts(step, scope);
  }
}

function checkHalts(step: Step, scope: AppScope): void {
  const facts: ServiceFact[] = [];
  for (const group of scope.app.groups.values()) {
    for (const version of group.trials.keys())
      checkHalt(group, version, step.now, { facts, effects: [] });
  }
  if (isFixed(step.state)) judgeSilence(step, scope);
  follow(step, scope, facts);
  // A halt of the model comes first, because it has the operator's own rule as its reason.
  for (const blamed of haltingRollouts(step, scope)) halted(step, blamed, "silent");
  obeyStops(step, scope, "");
}

/** Hosts could not reach the service, so the halt rule for silence gives them their time again. */
function returnFromBreak({ state, now }: Step): void {
  if (state.tickedAt - state.listeningSince > MISSED_AFTER) state.breakSince = state.tickedAt;
  state.listeningSince = now;
  const groups = appScopes(state).flatMap(({ app }) => [...app.groups.values()]);
  for (const { open } of groups.flatMap(({ trials }) => [...trials.values()])) {
    for (const host of open.keys()) open.set(host, now);
  }
}

function expire({ state, now, facts, decided }: Step, scope: AppScope): void {
  const named =
    decided &&
    new Set(decided.flatMap((fact) => (fact.kind === "server.host-expired" ? fact.host : [])));
  if (named === undefined ? now - state.listeningSince <= CHECK_ROUND : named.size === 0) return;
  const gone: string[] = [];
  scope.records.hosts.forEach(({ heardAt }, host) => {
    if (now - heardAt > state.settings.expireAfter && named?.has(host) !== false) gone.push(host);
  });
  for (const host of gone) facts.push({ kind: "server.host-expired", host });
  forgetHosts(
    state,
    scope,
    gone.flatMap((host) => scope.app.instances.get(host) ?? []),
  );
}
