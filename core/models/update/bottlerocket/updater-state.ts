import type { Micros, Out } from "../../../kernel/index.js";
import type { UpdateEffect, UpdateFact, UpdateStatus, UpdateStimulus } from "../engine-state.js";
import type { LocksmithEffect } from "../locksmithd-state.js";
import { type SlotName, type Slots, type SlotVariant, UPDATE_ENGINE_SLOTS } from "../slots.js";
import type { HostSettings, UpdateRule } from "./choose.js";
import type { Manifest, Update } from "./manifest.js";

/**
 * A new image has one try. The boot counts as good once the settings are applied, before the host's
 * services start, so a version that breaks these is kept.
 */
export const BOTTLEROCKET_SLOTS: SlotVariant = {
  ...UPDATE_ENGINE_SLOTS,
  markGoodDelay: 0,
  invalidateBeforeWrite: true,
};

export interface UpdaterConfig {
  readonly settings: Omit<HostSettings, "version">;
  /** Time since 1970 when the host's clock is 0. */
  readonly epoch: Micros;
  /** Time between two looks at the manifest. An operator's agent looks every 120 s. */
  readonly checkInterval: Micros;
  /**
   * Installs what it finds. If false, it waits for `prepare` and `activate`. It never reboots by
   * itself.
   */
  readonly automatic: boolean;
  /** Compressed size of an image. */
  readonly imageBytes: number;
  readonly slots: SlotVariant;
}

/** A request to the host's update API. `reboot` permits the reboot into an activated update. */
export type UpdaterCommand = "refresh" | "prepare" | "activate" | "deactivate" | "reboot";

/** Why a command has failed. */
export type CommandError =
  /** Another one is running. */
  | "busy"
  /** Not possible in this phase. */
  | "not-allowed"
  | "no-manifest"
  | "no-migration"
  | "download-failed"
  | "write-failed"
  /** The other slot has no new image. */
  | "no-image";

/** An update's progress since the boot: found, written, selected for the next boot. */
export type UpdaterPhase = "idle" | "available" | "staged" | "ready";

/** What the updater is doing. */
export interface UpdaterTask {
  readonly command: "refresh" | "prepare";
  /** Id of the command to answer; null if the updater began by itself. */
  readonly answer: number | null;
  /** Id of the pending request, download or write; 0 during a pause. */
  awaiting: number;
  /** Null until the manifest is there. */
  update: Update | null;
  /** Failed transfers of the image. */
  failures: number;
  received: number;
}

export interface UpdaterState {
  readonly config: UpdaterConfig;
  /** Null until it has started. */
  running: SlotName | null;
  slots: Slots;
  bootId: string;
  phase: UpdaterPhase;
  /** Version of the update that was found, or is installed. */
  target: string | null;
  /** The last `status-signal`. */
  status: UpdateStatus;
  announced: string;
  task: UpdaterTask | null;
  /** The last decision that was reported, to report only changes. */
  decision: string;
  nextId: number;
}

export type UpdaterStimulus =
  | Extract<
      UpdateStimulus,
      {
        readonly kind:
          | "start"
          | "timer"
          | "download-progress"
          | "download-done"
          | "download-failed"
          | "slot-written";
      }
    >
  /** Answers `manifest-request`. Null if the repository is unreachable or its file is invalid. */
  | { readonly kind: "manifest"; readonly id: number; readonly manifest: Manifest | null }
  | { readonly kind: "command"; readonly id: number; readonly command: UpdaterCommand };

export type UpdaterEffect =
  | Extract<
      UpdateEffect,
      {
        readonly kind:
          | "download"
          | "slot-write"
          | "slot-flags"
          | "status-signal"
          | "arm-timer"
          | "cancel-timer";
      }
    >
  | Extract<LocksmithEffect, { readonly kind: "reboot" }>
  | { readonly kind: "manifest-request"; readonly id: number }
  /** Answers `command`, when it is done. */
  | { readonly kind: "command-result"; readonly id: number; readonly error: CommandError | null };

export type UpdaterFact =
  | Extract<UpdateFact, { readonly kind: "update.status" | "update.slots" | "update.marked-good" }>
  /**
   * The decision about an update has changed. `earliest` is on the host's clock; null if time
   * changes nothing.
   */
  | {
      readonly kind: "bottlerocket.decision";
      readonly rule: UpdateRule | "allowed";
      readonly version: string;
      readonly earliest: Micros | null;
    }
  | {
      readonly kind: "bottlerocket.failed";
      readonly command: UpdaterCommand;
      readonly error: CommandError;
    };

export type UpdaterOut = Out<UpdaterFact, UpdaterEffect>;
