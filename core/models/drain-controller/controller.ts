import { type Machine, type Micros, unreachable } from "../../kernel/index.js";
import type { ControllerConfig } from "./config.js";
import { freeFrom, nextToAsk, recount } from "./places.js";
import { NodeSteps, nodeOfTimer } from "./procedure.js";
import { first } from "./sorted.js";
import type {
  ControllerEffect,
  ControllerFact,
  ControllerOut,
  ControllerState,
  ControllerStimulus,
  NodeState,
  PoolState,
} from "./state.js";

/**
 * A controller that drains and reboots the nodes of a cluster. Its settings make it kured, FLUO, MCO or one of the others.
 * kured is one process on each node, but they share only the lock, so one machine can stand for all.
 *
 * A step takes O(pools + log nodes). The one timer fires only when something can happen.
 */
export const drainController: Machine<
  ControllerConfig,
  ControllerState,
  ControllerStimulus,
  ControllerFact,
  ControllerEffect
> = {
  name: "drain-controller",

  create(config) {
    const isPolling = config.settings.choice === "poll";
    const state: ControllerState = {
      config,
      nodes: config.nodes.map(
        ({ isCordoned, isHolder, isReady, rank }): NodeState => ({
          phase: isHolder ? "holding" : "idle",
          needsReboot: false,
          hasPlace: isHolder,
          since: 0,
          isUp: isReady,
          isReady,
          isCordoned,
          wasCordoned: false,
          isBlocked: false,
          isDegraded: false,
          hasFailed: false,
          isSkipped: false,
          skippedAt: -1,
          turn: isPolling ? null : rank,
          startedAt: null,
          queuedAs: null,
          weight: 0,
          isOutdated: false,
        }),
      ),
      pools: config.pools.map((_, id) => {
        const holders = config.nodes.filter(({ isHolder, pool }) => isHolder && pool === id).length;
        return { queue: [], used: 0, holders, outdated: 0 };
      }),
      used: 0,
      done: 0,
      lastTurn: config.nodes.length,
      parked: [],
      timers: [],
      timerAt: new Map(),
      wakeAt: null,
    };
    for (let id = 0; id < config.nodes.length; id++) recount(state, id);
    return state;
  },

  step(state, stimulus, now, out) {
    const { overrunsWindow } = state.config.settings;
    const wereBusy = overrunsWindow ? state.pools.map(({ holders }) => holders > 0) : null;
    if (stimulus.kind === "timer") state.wakeAt = null;
    else {
      receive(new NodeSteps(state, stimulus.node, now, out), stimulus);
      recount(state, stimulus.node);
    }
    for (let due = first(state.timers); due && due.key <= now; due = first(state.timers)) {
      const id = nodeOfTimer(due.id);
      new NodeSteps(state, id, now, out).fire(due.id);
      recount(state, id);
    }
    let wakeAt = Number.POSITIVE_INFINITY;
    for (let pool = 0; pool < state.pools.length; pool++) {
      const mayPick = stimulus.kind === "timer" || wereBusy?.[pool] === true;
      wakeAt = Math.min(wakeAt, fill(state, pool, now, mayPick, wereBusy?.[pool] ?? false, out));
    }
    wakeAt = Math.min(wakeAt, first(state.timers)?.key ?? wakeAt);
    if (wakeAt >= (state.wakeAt ?? Number.POSITIVE_INFINITY)) return;
    state.wakeAt = wakeAt;
    out.effects.push({ kind: "arm-timer", timer: "next", delay: wakeAt - now });
  },
};

function receive(steps: NodeSteps, stimulus: Exclude<ControllerStimulus, { kind: "timer" }>): void {
  const { node } = steps;
  switch (stimulus.kind) {
    case "needs-reboot":
      steps.ask();
      break;
    case "needs-no-reboot":
      node.needsReboot = false;
      break;
    case "drained":
      if (node.phase === "draining") steps.drained();
      break;
    case "drain-failed":
      if (node.phase === "draining") steps.drainFailed(stimulus.reason);
      break;
    case "down":
      steps.down();
      break;
    case "back":
      steps.back();
      break;
    case "ready":
      steps.ready(stimulus.isReady);
      break;
    case "blocked":
      node.isBlocked = stimulus.isBlocked;
      break;
    case "drawn":
      steps.drawn(stimulus.purpose, stimulus.value);
      break;
    default:
      unreachable(stimulus);
  }
}

/**
 * Gives the free places of a pool away, and returns when to look again.
 *
 * @param mayPick - without it the pick is left to the timer, so that nodes that ask at the same time are taken in their order
 */
function fill(
  state: ControllerState,
  pool: number,
  now: Micros,
  mayPick: boolean,
  wasBusy: boolean,
  out: ControllerOut,
): Micros {
  const isBatchUnderWay =
    state.config.settings.inBatches &&
    state.pools.some(({ holders, used }, id) => (id === pool ? used : holders) > 0);
  if (isBatchUnderWay) return Number.POSITIVE_INFINITY;
  while ((state.pools[pool] as PoolState).queue.length > 0) {
    const from = freeFrom(state, pool, now, wasBusy);
    if (from === Number.POSITIVE_INFINITY) break;
    const { at, node } = nextToAsk(state, pool, from);
    if (at > now || !mayPick) return at;
    new NodeSteps(state, node, now, out).take();
    recount(state, node);
  }
  return Number.POSITIVE_INFINITY;
}
