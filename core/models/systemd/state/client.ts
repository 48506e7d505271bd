import type { JobMode, KillSignal } from "../config/index.js";

/** ActiveState of a unit, as systemd reports it over D-Bus. */
export type ActiveState =
  "active" | "reloading" | "inactive" | "failed" | "activating" | "deactivating";

/** LoadState of a unit, as systemd reports it over D-Bus. */
export type LoadState = "loaded" | "not-found" | "bad-setting" | "error" | "masked";

/** One row of `Manager.ListUnits`. */
export interface UnitStatus {
  readonly name: string;
  readonly description: string;
  readonly loadState: LoadState;
  readonly activeState: ActiveState;
  /** Depends on the unit type: dead, running, exited, failed, auto-restart, start-pre, … */
  readonly subState: string;
}

/** The processes of a unit that receive a signal (systemctl kill --kill-whom=). */
export type KillWho = "all" | "main" | "control";

/**
 * A call to systemd's manager, as fleet, cloud-config and operators make it. Comments name the
 * D-Bus method that a live world calls.
 */
export type SystemdRequest =
  /** Writes the unit file (`directory` defaults to /run/systemd/system). LinkUnitFiles when `link`. */
  | {
      readonly call: "write-unit";
      readonly unit: string;
      readonly text: string;
      readonly directory?: string;
      readonly link?: boolean;
    }
  | {
      readonly call: "write-drop-in";
      readonly unit: string;
      readonly name: string;
      readonly text: string;
      readonly directory?: string;
    }
  /** DisableUnitFiles, ResetFailedUnit, then the file is removed. */
  | { readonly call: "remove-unit"; readonly unit: string; readonly directory?: string }
  /** EnableUnitFiles / MaskUnitFiles / UnmaskUnitFiles. */
  | {
      readonly call: "enable" | "disable" | "mask" | "unmask";
      readonly unit: string;
      readonly runtime?: boolean;
      /** For `mask`: replaces a file of that name in the directory. */
      readonly force?: boolean;
    }
  /** LinkUnitFiles: links a unit file from another directory, given by its path. */
  | {
      readonly call: "link";
      readonly path: string;
      readonly runtime?: boolean;
      /** Replaces another link of that name, but never a file. */
      readonly force?: boolean;
    }
  /** Reload: systemctl daemon-reload. */
  | { readonly call: "daemon-reload" }
  /**
   * StartUnit, StopUnit, RestartUnit, TryRestartUnit, ReloadUnit, … The reply comes when the job is
   * queued.
   */
  | {
      readonly call:
        | "start"
        | "stop"
        | "restart"
        | "try-restart"
        | "reload"
        | "reload-or-restart"
        | "reload-or-try-restart";
      readonly unit: string;
      readonly mode: JobMode;
    }
  | { readonly call: "reset-failed"; readonly unit: string }
  /** RefUnit: keeps a loaded unit loaded even if nothing needs it. */
  | { readonly call: "ref"; readonly unit: string }
  /** KillUnit: signals processes of the unit immediately, independent of any job. */
  | {
      readonly call: "kill";
      readonly unit: string;
      readonly who: KillWho;
      readonly signal: KillSignal;
    }
  /** ListUnits, limited to `units` if given. */
  | { readonly call: "list-units"; readonly units?: readonly string[] }
  /** Names and texts of the unit files in a directory. */
  | { readonly call: "read-units"; readonly directory: string };

/** The reply to a `SystemdRequest`. */
export type SystemdReply =
  | { readonly ok: true; readonly call: "queued"; readonly job: number }
  | { readonly ok: true; readonly call: "done" }
  /** Reply to `enable`: whether the unit files have an [Install] section. */
  | { readonly ok: true; readonly call: "enabled"; readonly carriesInstallInfo: boolean }
  | { readonly ok: true; readonly call: "units"; readonly units: readonly UnitStatus[] }
  | {
      readonly ok: true;
      readonly call: "files";
      readonly files: readonly { readonly name: string; readonly text: string }[];
    }
  /** `error` is the D-Bus error name, such as `org.freedesktop.systemd1.NoSuchUnit`. */
  | { readonly ok: false; readonly error: string; readonly message: string };

/** Sends one systemd call to the world. One `SystemdReplied` with the same id answers it. */
export interface SystemdCall {
  readonly kind: "systemd-call";
  readonly id: number;
  readonly request: SystemdRequest;
}

/** The reply to a `SystemdCall`. */
export interface SystemdReplied {
  readonly kind: "systemd-reply";
  readonly id: number;
  readonly reply: SystemdReply;
}

/**
 * A change announced by systemd (UnitNew, UnitRemoved, PropertiesChanged). Only subscribers receive
 * it.
 */
export interface UnitChanged {
  readonly kind: "unit-changed";
  readonly status: UnitStatus;
}
