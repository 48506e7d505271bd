import type { ArmTimer, Generator, Micros, TimerFired } from "../../../kernel/index.js";
import type { UpdateEffect, UpdateFact, UpdateStimulus } from "../engine-state.js";
import type { GraphQuery, GraphReply } from "../fcos-graph/index.js";
import type { FleetLockAnswer, FleetLockRequest } from "../fleetlock/index.js";
import type { SlotName, Slots } from "../slots.js";
import type { LocalRelease } from "./choose.js";
import type { Identity } from "./identity.js";
import type { WeeklySchedule } from "./weekly.js";

/** `updates.strategy`: when a host may reboot into an update. */
export type Strategy =
  | { readonly kind: "immediate" }
  | { readonly kind: "periodic"; readonly schedule: WeeklySchedule }
  | { readonly kind: "fleet_lock" };

export interface ZincatiConfig {
  /**
   * `fixed`: a release that can't be deployed is denied until the agent restarts, and users can
   * delay the reboot by ten minutes in all.
   */
  readonly profile: "faithful" | "fixed";
  readonly identity: Identity;
  /** `updates.enabled` */
  readonly enabled: boolean;
  /** `updates.allow_downgrade` */
  readonly allowDowngrade: boolean;
  readonly strategy: Strategy;
  /** `agent.timing.steady_interval_secs`: time between checks. The real default is 5 minutes. */
  readonly steadyInterval: Micros;
  /** UTC time at which this machine's clock showed 0, in µs since 1970. */
  readonly epoch: Micros;
  /** Size of a release's download. */
  readonly sizeBytes: number;
  /** Seed for the random part of its timers. */
  readonly seed: number;
}

/** The states of the real agent, with its names. */
export type AgentPhase =
  | { readonly name: "StartState" }
  /** A reboot lock from before the restart may have to be released. */
  | { readonly name: "Initialized" }
  | { readonly name: "ReportedSteady" }
  | { readonly name: "NoNewUpdate" }
  | {
      readonly name: "UpdateAvailable";
      readonly release: LocalRelease;
      readonly failedDeploys: number;
    }
  | {
      readonly name: "UpdateStaged";
      readonly release: LocalRelease;
      /** How often logged-in users may still delay the reboot. */
      readonly postponements: number;
    }
  | { readonly name: "UpdateFinalized"; readonly release: LocalRelease }
  | { readonly name: "EndState" };

/** Why the agent does not go on. */
export interface AgentDenial {
  readonly allowed: false;
  /** With `no-update`: why the booted release is a dead end, if it is one. */
  readonly deadEnd?: string;
  /**
   * - `disabled`: the configuration switches updates off
   * - `lock-release`: the FleetLock server has not taken the reboot lock back
   * - `no-update`: the graph server offers nothing
   * - `deploy`: the release could not be downloaded
   * - `window`: outside the weekly schedule
   * - `fleet-lock`: the FleetLock server has not given the lock
   * - `sessions`: users are logged in
   * - `finalize`: the host could not switch to the new deployment
   */
  readonly rule:
    | "disabled"
    | "lock-release"
    | "no-update"
    | "deploy"
    | "window"
    | "fleet-lock"
    | "sessions"
    | "finalize";
  /** The earliest time at which it can go on; null if only others can change that. */
  readonly earliest: Micros | null;
}

export interface ZincatiState {
  readonly config: ZincatiConfig;
  /** Null until it has started. */
  running: SlotName | null;
  /** The boot loader's entries, as known to the agent. */
  slots: Slots;
  booted: LocalRelease;
  bootId: string;
  phase: AgentPhase;
  /** Payloads that are never chosen. */
  denylist: string[];
  /** Logged-in terminals. */
  sessions: number;
  /** Downloaded deployment, which the next reboot loses unless it is finalized. */
  staged: LocalRelease | null;
  /** The last download. ostree keeps received objects, so it is continued. */
  download: { readonly payload: string; receivedBytes: number } | null;
  /** Id of the pending request; 0 if none. */
  awaiting: number;
  nextId: number;
  denial: AgentDenial | null;
  generator: Generator;
}

export type ZincatiStimulus =
  | Extract<
      UpdateStimulus,
      { readonly kind: "start" | "download-progress" | "download-done" | "download-failed" }
    >
  | TimerFired
  | { readonly kind: "graph-reply"; readonly id: number; readonly reply: GraphReply }
  /** Null if no answer arrived. */
  | {
      readonly kind: "fleet-lock-answer";
      readonly id: number;
      readonly answer: FleetLockAnswer | null;
    }
  /** Answers `finalize`. */
  | { readonly kind: "finalized"; readonly id: number; readonly ok: boolean }
  /** Users have logged in or out. */
  | { readonly kind: "sessions"; readonly count: number };

export type ZincatiEffect =
  /** Answered by one `graph-reply`. */
  | {
      readonly kind: "graph-request";
      readonly id: number;
      readonly query: GraphQuery;
      readonly timeout: Micros;
    }
  /**
   * Takes the reboot lock (`pre-reboot`) or releases it (`steady-state`). Answered by one
   * `fleet-lock-answer`.
   */
  | {
      readonly kind: "fleet-lock-request";
      readonly id: number;
      readonly request: FleetLockRequest;
      readonly timeout: Micros;
    }
  | Extract<UpdateEffect, { readonly kind: "download" }>
  /**
   * Makes the staged deployment the default boot entry, in place of the one that does not run, and
   * reboots the host. `finalizeDeployment` changes the slots, in one step. Answered by `finalized`
   * before the host shuts down.
   */
  | {
      readonly kind: "finalize";
      readonly id: number;
      readonly slot: SlotName;
      readonly version: string;
    }
  | ArmTimer;

export type ZincatiFact =
  | Extract<UpdateFact, { readonly kind: "update.status" | "update.slots" }>
  /** `version` is the release in question, or else the booted one. */
  | {
      readonly kind: "zincati.state";
      readonly state: AgentPhase["name"];
      readonly version: string;
    }
  /** A new reason to wait. */
  | {
      readonly kind: "zincati.waiting";
      readonly rule: AgentDenial["rule"];
      readonly earliest: Micros | null;
      readonly deadEnd?: string;
    }
  /** The release was given up after 12 attempts to deploy it. */
  | { readonly kind: "zincati.abandoned"; readonly version: string };
