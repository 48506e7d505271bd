import type { ArmTimer, CancelTimer, Generator, TimerFired } from "../../kernel/index.js";
import type { PayloadState } from "./payload.js";
import type { CheckSchedule, CheckTimes } from "./schedule.js";
import type { OmahaManifest, OmahaReply, OmahaRequest } from "./service/omaha.js";
import type { SlotFlagsChange, SlotName, Slots, SlotVariant, SlotView } from "./slots.js";

/**
 * update_engine's status on D-Bus (update_attempter.h). VERIFYING is declared there but never set.
 */
export type UpdateStatus =
  | "IDLE"
  | "CHECKING_FOR_UPDATE"
  | "UPDATE_AVAILABLE"
  | "DOWNLOADING"
  | "VERIFYING"
  | "FINALIZING"
  | "UPDATED_NEED_REBOOT"
  | "REPORTING_ERROR_EVENT";

export interface UpdateConfig {
  readonly appId: string;
  readonly machineId: string;
  /** The update group that the host requests. */
  readonly track: string;
  /** SERVER=disabled: never checks for updates. */
  readonly enabled: boolean;
  /** False if the server is not the vendor's. Reported error codes then contain a flag. */
  readonly officialServer: boolean;
  /**
   * Newer versions report a return to the previous version as 3/0 with code 44. Older ones report
   * 3/2 with `previousversion`, which makes a rollback look like a success.
   */
  readonly rollbackDetection: boolean;
  readonly slots: SlotVariant;
  /**
   * A safeguard that the real engine lacks. A check for updates does not mark a new slot good, and
   * no check is made before the `mark-good` timer fires. The caller decides whether to deliver that
   * timer. Default: false.
   */
  readonly markGoodGate?: boolean;
  /** When it checks, each end included. Default: CoreOS's 7 ± 5 and 45 ± 5 minutes. */
  readonly checks?: CheckTimes;
  /** Seed for the random part of its timers. */
  readonly seed: number;
}

/** What update_engine is waiting for. Only one update runs at a time. */
export type Stage =
  | "none"
  | "check"
  | "ping"
  | "report-download-started"
  | "download"
  | "download-pause"
  | "report-download-finished"
  | "write"
  | "report-complete"
  | "report-error";

/** Preferences on the ROOT partition. They survive reboots and rollbacks. */
export interface Preferences {
  /**
   * The version that was running when an update was installed. "" after it was reported, null
   * before the first update.
   */
  previousVersion: string | null;
  payload: PayloadState;
}

export interface UpdateState {
  readonly config: UpdateConfig;
  /** Null until it has started. */
  running: SlotName | null;
  /** The disk's slots, as known to this engine. */
  slots: Slots;
  bootId: string;
  status: UpdateStatus;
  stage: Stage;
  /** The version that is being installed, and afterwards the one that waits for the reboot. */
  manifest: OmahaManifest | null;
  /** The first bytes of the payload were written to the inactive slot. */
  writing: boolean;
  /** How often the current download was resumed. */
  resumes: number;
  /** Error code of a failed update while it is being reported; 0 otherwise. */
  failure: number;
  /** Received bytes of the payload. */
  received: number;
  /** Id of the pending request, download or write; 0 if none. */
  awaiting: number;
  nextId: number;
  schedule: CheckSchedule;
  /** The boot flags of the running slot were updated by this process. */
  markedGood: boolean;
  prefs: Preferences;
  generator: Generator;
}

/** The result of verifying a payload. The whole file is checked. */
export type PayloadVerdict = "good" | "hash-mismatch" | "size-mismatch" | "bad-signature";

/** The result of reading back the written slot and running its postinst script. */
export type WriteVerdict =
  | "good"
  | "bad-root-hash"
  | "bad-kernel-hash"
  /** /boot is full, or the script failed. */
  | "postinst-failed";

export type UpdateStimulus =
  /**
   * The daemon starts. If `bootId` has changed, the host was rebooted and /var/run is empty.
   * Preferences survive in this state.
   */
  | {
      readonly kind: "start";
      readonly running: SlotName;
      readonly slots: Slots;
      readonly bootId: string;
    }
  | TimerFired
  | { readonly kind: "omaha-reply"; readonly id: number; readonly reply: OmahaReply }
  | { readonly kind: "download-progress"; readonly id: number; readonly receivedBytes: number }
  | { readonly kind: "download-done"; readonly id: number; readonly verdict: PayloadVerdict }
  | { readonly kind: "download-failed"; readonly id: number }
  /** Answers a `slot-write` with step `finish`. */
  | { readonly kind: "slot-written"; readonly id: number; readonly verdict: WriteVerdict }
  /** AttemptUpdate on D-Bus: an operator requests a check now. */
  | { readonly kind: "attempt-update" }
  /** ResetStatus on D-Bus: cancels the installed update. Its boot flags stay. */
  | { readonly kind: "reset-status" };

export type UpdateEffect =
  /** Answered by one `omaha-reply`. */
  | { readonly kind: "omaha"; readonly id: number; readonly request: OmahaRequest }
  /**
   * Fetches from `offset`. Answered by progress, then by one `download-done` or `download-failed`.
   */
  | {
      readonly kind: "download";
      readonly id: number;
      readonly url: string;
      readonly sizeBytes: number;
      readonly offsetBytes: number;
    }
  /**
   * `begin`: the first bytes reach the slot, so its old image is incomplete. `finish`: the rest was
   * written. The world reads it back, writes the kernel, runs postinst and answers with
   * `slot-written`.
   */
  | {
      readonly kind: "slot-write";
      readonly id: number;
      readonly slot: SlotName;
      readonly step: "begin" | "finish";
      readonly version: string;
      readonly sizeBytes: number;
    }
  /** One atomic write of the partition table. */
  | {
      readonly kind: "slot-flags";
      readonly reason: "invalidate" | "install" | "prioritize" | "mark-good";
      readonly changes: readonly SlotFlagsChange[];
    }
  /** StatusUpdate on D-Bus. locksmith waits for UPDATED_NEED_REBOOT. */
  | { readonly kind: "status-signal"; readonly status: UpdateStatus; readonly version: string }
  | ArmTimer
  | CancelTimer;

export type UpdateFact =
  /** A change of status. `version` is the one being installed, or else the running one. */
  | { readonly kind: "update.status"; readonly status: UpdateStatus; readonly version: string }
  | {
      readonly kind: "update.slots";
      readonly running: SlotName;
      readonly slots: readonly SlotView[];
    }
  | {
      readonly kind: "update.checked";
      readonly result: "update" | "noupdate" | "deferred" | "invalid" | "http-error" | "no-answer";
    }
  | { readonly kind: "update.marked-good"; readonly slot: SlotName }
  | {
      readonly kind: "update.failed";
      /** update_engine's error code. Other updaters have none. */
      readonly code?: number;
      /** What failed, and the error. A host adds them if it knows more than the code says. */
      readonly step?: "write" | "space" | "boot-space" | "finalize";
      readonly message?: string;
    };

/** Names of this machine's timers. */
export type UpdateTimer = "check" | "mark-good" | "download-resume";
