import {
  type Machine,
  type Micros,
  SECOND,
  type TimerEffect,
  type TimerFired,
} from "../../core/kernel/index.js";

/** How to connect to a host, and how often to retry. */
export interface LinkConfig {
  /** Address for messages, such as `root@10.77.0.11:22`. */
  readonly address: string;
  /** Delay after the first failure. It doubles up to `retryMax`. */
  readonly retryMin: Micros;
  readonly retryMax: Micros;
}

export const LINK_DEFAULTS = { retryMin: SECOND, retryMax: 15 * SECOND } as const;

/** systemd reports that a job (`what` is its request) or a process (`run`) of a unit has failed. */
interface UnitFailed {
  readonly unit: string;
  readonly what: string;
  readonly result: string;
}

export type LinkStimulus =
  | { readonly kind: "start" }
  /** Connected. `machine` is the host's /etc/machine-id, `boot` its boot id. */
  | { readonly kind: "reached"; readonly machine: string; readonly boot: string }
  /** Connecting failed, or the connection was lost. */
  | { readonly kind: "lost"; readonly reason: string }
  /** fleetd exited without being stopped. */
  | { readonly kind: "fleetd-exited"; readonly code: number }
  | ({ readonly kind: "unit-failed" } & UnitFailed)
  | { readonly kind: "stop"; readonly unload: boolean }
  | TimerFired;

export type LinkEffect =
  | { readonly kind: "connect" }
  | { readonly kind: "disconnect" }
  /** Start a fleetd for this host, with this machine id. */
  | { readonly kind: "run-fleetd"; readonly machine: string }
  /**
   * Stop fleetd. SIGKILL leaves units and keys as they are; SIGTERM unloads the units and removes its keys.
   */
  | { readonly kind: "stop-fleetd"; readonly signal: "SIGTERM" | "SIGKILL" }
  /** The link has ended. */
  | { readonly kind: "closed" }
  | TimerEffect;

export type LinkFact =
  | { readonly kind: "link.up"; readonly machine: string; readonly rebooted: boolean }
  /** The host cannot be reached. Reported once per series of failures. Its presence in etcd now expires. */
  | { readonly kind: "link.down"; readonly reason: string }
  | ({ readonly kind: "link.unit-failed" } & UnitFailed)
  /** Another machine now has this address. */
  | { readonly kind: "link.replaced"; readonly was: string; readonly machine: string };

export interface LinkState {
  readonly config: LinkConfig;
  phase: "idle" | "connecting" | "up" | "waiting" | "stopping" | "closed";
  /** Machine id of the last connection; "" before the first. */
  machine: string;
  boot: string;
  failures: number;
}

/**
 * The connection to one host. It keeps connecting, runs a fleetd while the host is connected, and kills it
 * when the connection is lost, so that nothing renews the presence of a host that may be down.
 */
export const link: Machine<LinkConfig, LinkState, LinkStimulus, LinkFact, LinkEffect> = {
  name: "link",
  create: (config) => ({ config, phase: "idle", machine: "", boot: "", failures: 0 }),
  step: (state, stimulus, _now, { facts, effects }) => {
    if (state.phase === "closed") return;
    switch (stimulus.kind) {
      case "start":
        state.phase = "connecting";
        effects.push({ kind: "connect" });
        return;
      case "timer":
        if (state.phase !== "waiting") return;
        state.phase = "connecting";
        effects.push({ kind: "connect" });
        return;
      case "reached": {
        if (state.phase !== "connecting") return;
        const { machine, boot } = stimulus;
        const was = state.machine;
        if (was !== "" && was !== machine) facts.push({ kind: "link.replaced", was, machine });
        const rebooted = was === machine && state.boot !== boot;
        Object.assign(state, { phase: "up", machine, boot, failures: 0 });
        facts.push({ kind: "link.up", machine, rebooted });
        effects.push({ kind: "run-fleetd", machine });
        return;
      }
      case "lost": {
        if (state.phase === "stopping") {
          close(state, effects);
          return;
        }
        if (state.phase === "up") effects.push({ kind: "stop-fleetd", signal: "SIGKILL" });
        if (state.failures === 0) facts.push({ kind: "link.down", reason: stimulus.reason });
        retry(state, effects);
        return;
      }
      case "fleetd-exited":
        if (state.phase === "stopping") close(state, effects);
        else if (state.phase === "up") {
          facts.push({ kind: "link.down", reason: `fleetd exited with ${stimulus.code}` });
          effects.push({ kind: "disconnect" });
          retry(state, effects);
        }
        return;
      case "unit-failed": {
        const { unit, what, result } = stimulus;
        facts.push({ kind: "link.unit-failed", unit, what, result });
        return;
      }
      case "stop":
        stop(state, stimulus.unload, effects);
        return;
    }
  },
};

interface Effects {
  push(effect: LinkEffect): unknown;
}

function retry(state: LinkState, effects: Effects): void {
  const { retryMin, retryMax } = state.config;
  const delay = Math.min(retryMax, retryMin * 2 ** Math.min(state.failures, 20));
  state.failures++;
  state.phase = "waiting";
  effects.push({ kind: "arm-timer", timer: "reconnect", delay });
}

function stop(state: LinkState, unload: boolean, effects: Effects): void {
  if (state.phase === "up") {
    state.phase = "stopping";
    effects.push({ kind: "stop-fleetd", signal: unload ? "SIGTERM" : "SIGKILL" });
    return;
  }
  close(state, effects);
}

function close(state: LinkState, effects: Effects): void {
  state.phase = "closed";
  effects.push({ kind: "disconnect" });
  effects.push({ kind: "closed" });
}
