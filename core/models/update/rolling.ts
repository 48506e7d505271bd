import type { ArmTimer, Machine, Micros, Out, TimerFired } from "../../kernel/index.js";
import {
  durationToStartNs,
  type RebootWindow,
  type ZoneTable,
  zoneOf,
} from "../../rules/policy/index.js";

/** A controller that reboots the hosts of a cluster one after the other. */
export interface RollingConfig {
  /** Hosts that may be away at the same time. */
  readonly max: number;
  /** Reboots begin only within it; null without a window. */
  readonly window: RebootWindow | null;
  readonly zone: ZoneTable;
  /** UTC time at which this machine's clock showed 0, in µs since 1970. */
  readonly epoch: Micros;
  /** Per disruption budget: how many of its pods may be away at the same time. */
  readonly budgets: readonly number[];
  /** Per host: the budgets of its pods, each once for every pod. */
  readonly pods: readonly (readonly number[])[];
}

export interface RollingState {
  readonly config: RollingConfig;
  /** Per host: whether it waits for its reboot. */
  waiting: boolean[];
  /** No host with a lower number waits. */
  first: number;
  /** Hosts that are away. */
  away: number;
  /** Per budget: the pods that are away. */
  disrupted: number[];
  /** When the timer `window` fires; null if it doesn't run. */
  opensAt: Micros | null;
}

export type RollingStimulus =
  /** The host has an update that needs a reboot. */
  | { readonly kind: "host-ready"; readonly host: number }
  /** The host takes work again. */
  | { readonly kind: "host-back"; readonly host: number }
  | TimerFired;

export type RollingEffect = { readonly kind: "reboot-host"; readonly host: number } | ArmTimer;

type RollingOut = Out<never, RollingEffect>;

/**
 * A controller such as those that update the hosts of an OpenShift cluster: as soon as a host is back, it drains and
 * reboots the next one, in the order of their numbers. It skips hosts while a disruption budget doesn't allow to evict one
 * of their pods. Evicted pods count as disrupted until their host is back.
 */
export const rollingReboots: Machine<
  RollingConfig,
  RollingState,
  RollingStimulus,
  never,
  RollingEffect
> = {
  name: "rolling",

  create(config) {
    return {
      config,
      waiting: config.pods.map(() => false),
      first: 0,
      away: 0,
      disrupted: config.budgets.map(() => 0),
      opensAt: null,
    };
  },

  step(state, stimulus, now, out) {
    switch (stimulus.kind) {
      case "host-ready":
        state.waiting[stimulus.host] = true;
        state.first = Math.min(state.first, stimulus.host);
        break;
      case "host-back":
        state.away -= 1;
        disrupt(state, stimulus.host, -1);
        break;
      case "timer":
        state.opensAt = null;
        break;
      default:
        stimulus satisfies never;
    }
    startNext(state, now, out);
  },
};

function startNext(state: RollingState, now: Micros, out: RollingOut): void {
  const { config, waiting } = state;
  const { epoch, max, window, zone } = config;
  if (state.away >= max) return;
  while (state.first < waiting.length && !waiting[state.first]) state.first += 1;
  if (state.first === waiting.length) return;
  const delayNs = window === null ? 0 : durationToStartNs(window, epoch + now, zoneOf(zone));
  if (delayNs > 0) {
    if (state.opensAt !== null) return;
    const delay = Math.ceil(delayNs / 1_000);
    state.opensAt = now + delay;
    out.effects.push({ kind: "arm-timer", timer: "window", delay });
    return;
  }
  for (let host = state.first; host < waiting.length && state.away < max; host++) {
    if (!waiting[host] || !isAllowed(state, host)) continue;
    waiting[host] = false;
    state.away += 1;
    disrupt(state, host, 1);
    out.effects.push({ kind: "reboot-host", host });
  }
}

/** Pods of one budget are evicted one after the other, so it needs to allow one of them. */
function isAllowed({ config, disrupted }: RollingState, host: number): boolean {
  const { budgets, pods } = config;
  return (pods[host] ?? []).every((budget) => (disrupted[budget] ?? 0) < (budgets[budget] ?? 0));
}

function disrupt(state: RollingState, host: number, by: 1 | -1): void {
  for (const budget of state.config.pods[host] ?? []) {
    state.disrupted[budget] = (state.disrupted[budget] ?? 0) + by;
  }
}
