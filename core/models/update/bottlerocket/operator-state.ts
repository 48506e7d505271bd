import type { ArmTimer, Micros, Out, TimerFired } from "../../../kernel/index.js";
import type { UpdateStatus } from "../engine-state.js";
import type { UpdaterCommand } from "./updater-state.js";

export interface OperatorConfig {
  /** Nodes that may be between `staged` and `idle` at the same time. Brupop's default is 1. */
  readonly maxConcurrent: number;
}

/**
 * The steps of a node's update, in order. `failed` is followed by `idle`.
 *
 * - `staged`: the image is written and selected for the next boot
 * - `rebooted`: the node runs it and accepts work again
 * - `monitored`: the node accepts work, whatever its health is
 */
export type NodeStep = "idle" | "staged" | "rebooted" | "monitored" | "failed";

/** What a node, or the cluster on its behalf, is doing. */
export type NodeAction = "prepare" | "activate" | "drain" | "reboot" | "uncordon";

export interface Node {
  readonly name: string;
  version: string;
  /** The version that the node's updater has found; `version` if none. */
  target: string;
  /** The last completed step, and the one to reach. */
  step: NodeStep;
  goal: Exclude<NodeStep, "failed">;
  /** The version to run after the reboot. */
  goalVersion: string;
  action: NodeAction | null;
  /** Id of the pending request. */
  awaiting: number;
  /** Failures since the last completed update. */
  failures: number;
  failedAt: Micros;
}

export interface OperatorState {
  readonly config: OperatorConfig;
  nodes: Map<string, Node>;
  /** When the timer `act` fires; null if it doesn't run. */
  actAt: Micros | null;
  nextId: number;
}

export type OperatorStimulus =
  /**
   * A `status-signal` of a node's updater, with the version that the node runs. `started` if the
   * node has booted since the last report.
   */
  | {
      readonly kind: "report";
      readonly node: string;
      readonly running: string;
      readonly started: boolean;
      readonly status: UpdateStatus;
      readonly version: string;
    }
  /** Answers `command`, `drain` and `uncordon`. A node that reboots need not answer. */
  | {
      readonly kind: "result";
      readonly node: string;
      readonly id: number;
      readonly error: string | null;
    }
  | TimerFired;

export type OperatorEffect =
  /** For the updater of a node. */
  | {
      readonly kind: "command";
      readonly node: string;
      readonly id: number;
      readonly command: UpdaterCommand;
    }
  /**
   * Stops scheduling work on the node and moves its work elsewhere. Takes as long as budgets for
   * disruptions demand, even forever.
   */
  | { readonly kind: "drain"; readonly node: string; readonly id: number }
  | { readonly kind: "uncordon"; readonly node: string; readonly id: number }
  | ArmTimer;

export type OperatorFact =
  | {
      readonly kind: "brupop.step";
      readonly node: string;
      readonly step: NodeStep;
      readonly version: string;
    }
  | {
      readonly kind: "brupop.failed";
      readonly node: string;
      readonly action: NodeAction;
      readonly error: string;
      readonly retryAt: Micros;
    };

export type OperatorOut = Out<OperatorFact, OperatorEffect>;
