import type { Bytes, Micros, NodeIndex } from "../kernel/index.js";
import type { ConfdFact } from "../models/balancer/index.js";
import type { ContainerEffect, ContainerFact, Image } from "../models/container/index.js";
import type { DiscoveryFact } from "../models/discovery/index.js";
import type { BackendContent, EtcdFact, InitialMember } from "../models/etcd/index.js";
import type { FlannelFact } from "../models/flannel/index.js";
import type { FleetFact } from "../models/fleet/index.js";
import type {
  ExecProcess,
  KillProcess,
  ProcessExited,
  ProcessReady,
  SystemdFact,
} from "../models/systemd/index.js";
import type {
  bottlerocket,
  LocksmithFact,
  PayloadVerdict,
  RebootMethod,
  SlotName,
  Slots,
  UpdateFact,
  WriteVerdict,
  zincati,
} from "../models/update/index.js";
import type { PackageFact, PackageRelease } from "./package-state.js";
import type { Packet } from "./packet.js";
import type { StandIn } from "./services.js";
import type { InstallFailure } from "./state.js";
import type { Trouble, TroubleFact } from "./trouble-state.js";

/** The machine of a host that a timer belongs to. */
export type TimerOwner =
  | "host"
  | "etcd"
  | "systemd"
  | "fleet"
  | "update"
  | "locksmith"
  | "discovery"
  | "container"
  | "flannel"
  | "confd"
  /** All daemons that `defineDaemon` describes. */
  | "daemon";

/** What somebody does to the slots of a running host, such as `rauc install` or `rauc status mark-good`. */
export type SlotCommand =
  /** Writes a release to the slot that does not run, which then boots next. It is ignored while another one runs. */
  | {
      readonly do: "install";
      readonly version: string;
      readonly takes: Micros;
      readonly failure: InstallFailure | null;
    }
  | { readonly do: "mark-good" | "mark-bad" | "activate"; readonly slot: SlotName }
  /** Replaces both slots, as if the host had always had these. The running one must keep its version. */
  | { readonly do: "set"; readonly slots: Slots; readonly needsReboot: boolean };

/** What an operator does to the etcd of a host. Flags and releases apply from its next start on. */
export type EtcdChange =
  /** Removes the data directory. Ignored while etcd runs. */
  | { readonly do: "wipe" }
  /** `etcdutl snapshot restore` into an empty data directory. Ignored while etcd runs. */
  | {
      readonly do: "restore";
      readonly backup: BackendContent;
      readonly cluster: readonly InitialMember[];
      readonly token: string;
    }
  /** Replaces the flags that operators have added, written as variables: `ETCD_NAME`. */
  | { readonly do: "flags"; readonly flags: Readonly<Record<string, string>> }
  | { readonly do: "install"; readonly version: string };

/** Input of a host machine: events in the world, and the world's replies. */
export type HostStimulus =
  /** Power is on. The boot loader selects a slot. */
  | { readonly kind: "power-on" }
  /** The kernel is up and systemd starts. Answers `booting`, unless power was lost in between. */
  | { readonly kind: "booted" }
  /** Power is lost. The first `survivingWrites` of the unsynced writes had reached the disk. */
  | {
      readonly kind: "power-loss";
      readonly survivingWrites: number;
      /** The same for the stores of daemons. Absent if none is under way. */
      readonly survivingStores?: number;
      /** The state partition is lost as well. */
      readonly diskLost: boolean;
    }
  | { readonly kind: "timer"; readonly owner: TimerOwner; readonly timer: string }
  | { readonly kind: "packet"; readonly from: NodeIndex; readonly packet: Packet }
  /** The sync that `fsync` requested is complete. */
  | { readonly kind: "disk-synced"; readonly token: number }
  | ProcessExited
  | ProcessReady
  /** A process of a user's program exits by itself: with `code`, or by `signal`. */
  | {
      readonly kind: "program-exit";
      readonly pid: number;
      readonly code: number;
      readonly signal?: string;
    }
  /** Answers `order`. */
  | {
      readonly kind: "ordered";
      readonly id: number;
      readonly orders: readonly (readonly number[])[];
    }
  | { readonly kind: "download-progress"; readonly id: number; readonly receivedBytes: number }
  | { readonly kind: "download-done"; readonly id: number; readonly verdict: PayloadVerdict }
  | { readonly kind: "download-failed"; readonly id: number }
  | { readonly kind: "slot-written"; readonly id: number; readonly verdict: WriteVerdict }
  /** The registry's replies to `fetch-manifest` and `fetch-layer`. */
  | { readonly kind: "manifest"; readonly id: number; readonly image: Image | null }
  | { readonly kind: "fetched" | "fetch-broken"; readonly id: number }
  /** Kills the processes of a unit and prevents it from starting until `release-unit`. */
  | { readonly kind: "hold-unit"; readonly unit: string }
  | { readonly kind: "release-unit"; readonly unit: string }
  /** A record of the etcd member's log is damaged on the disk. */
  | { readonly kind: "damage-log" }
  /** Something is wrong with the host until `end-trouble`, which names it by its `id`. */
  | { readonly kind: "begin-trouble"; readonly trouble: Trouble }
  | { readonly kind: "end-trouble"; readonly id: number }
  /** The host's repository has a new version of a package. */
  | { readonly kind: "package"; readonly release: PackageRelease }
  /** Writes a file to the disk, as a provisioning tool would. The host may be powered off. */
  | { readonly kind: "install-file"; readonly path: string; readonly text: string }
  /** The host's clock was set, which affects its calendar timers. */
  | { readonly kind: "clock-changed" }
  /**
   * An operator runs `systemctl reboot` or `update_engine_client -update` on the host, or boots its other slot.
   */
  | { readonly kind: "operator"; readonly action: "reboot" | "rollback" | "attempt-update" }
  /** `update_engine_client -reset_status`. With `keepsSlot`, `cgpt prioritize` for the running slot follows. */
  | { readonly kind: "cancel-update"; readonly keepsSlot: boolean }
  | { readonly kind: "etcd-change"; readonly change: EtcdChange }
  /** A rollout or an operator changes the slots. */
  | { readonly kind: "slot-command"; readonly command: SlotCommand }
  /** `systemctl reboot`, with the reason for the log. */
  | { readonly kind: "reboot"; readonly reason: string }
  /** Users have logged in or out. */
  | { readonly kind: "sessions"; readonly count: number }
  /** For Bottlerocket's updater. The fact `bottlerocket.result` answers it. */
  | {
      readonly kind: "updater-command";
      readonly id: number;
      readonly command: bottlerocket.UpdaterCommand;
    }
  /** The checks of the operators found the host's workload healthy after a boot. */
  | { readonly kind: "workload-healthy" }
  /** An operator runs `systemctl --no-block`; `sighup` is `systemctl kill --signal=HUP`. */
  | {
      readonly kind: "systemctl";
      readonly verb:
        | "start"
        | "stop"
        | "restart"
        | "try-restart"
        | "reload"
        | "reload-or-restart"
        | "isolate"
        | "daemon-reload"
        | "sighup";
      readonly unit: string;
      /** A step of a longer procedure: a fact records it, and a start resets the start limit first. */
      readonly isStep?: true;
    };

/** A process whose program the world simulates. */
export interface RunProgram extends ExecProcess {
  /** The main process of a unit with Type=oneshot, which is expected to end by itself. */
  readonly oneshot?: true;
  /** It goes on from a checkpoint, so it is ready at once. */
  readonly isRestored?: true;
}

/** Output of a host machine: requests to the world. */
export type HostEffect =
  | {
      readonly kind: "send";
      readonly to: NodeIndex;
      readonly packet: Packet;
      readonly bytes: Bytes;
    }
  | {
      readonly kind: "arm-timer";
      readonly owner: TimerOwner;
      readonly timer: string;
      readonly delay: Micros;
    }
  | { readonly kind: "cancel-timer"; readonly owner: TimerOwner; readonly timer: string }
  /** Syncs everything written so far. Answered by `disk-synced`, in order. */
  | { readonly kind: "fsync"; readonly token: number; readonly bytes: Bytes }
  | RunProgram
  | KillProcess
  /** Requests one permutation of 0 … count-1 for each count. Answered by `ordered`. */
  | { readonly kind: "order"; readonly id: number; readonly counts: readonly number[] }
  /** The boot loader has loaded a slot. Answered by `booted` when the kernel is up. */
  | { readonly kind: "booting"; readonly version: string; readonly method?: RebootMethod }
  /** The host resets. Answered by `power-on` when the firmware is done, or at once with a `method` that skips it. */
  | { readonly kind: "reset"; readonly method?: RebootMethod }
  /** The host has powered itself off and waits for `power-on`. */
  | { readonly kind: "switched-off" }
  | {
      readonly kind: "download";
      readonly id: number;
      readonly sizeBytes: Bytes;
      readonly offsetBytes: Bytes;
    }
  | {
      readonly kind: "slot-write";
      readonly id: number;
      readonly slot: SlotName;
      readonly version: string;
      readonly sizeBytes: Bytes;
    }
  | Extract<ContainerEffect, { readonly kind: "fetch-manifest" | "fetch-layer" | "cancel-fetch" }>;

export type HostFact =
  /** The kernel of a slot is up. `boot` counts the host's boots from 1. */
  | {
      readonly kind: "host.up";
      readonly version: string;
      readonly slot: SlotName;
      readonly boot: number;
    }
  | {
      readonly kind: "host.down";
      readonly reason:
        | "power-loss"
        | "power-off"
        | "reboot"
        | "panic"
        | "no-bootable-slot"
        | "broken-image"
        | "ignition-failed";
    }
  /**
   * Ignition has run, at the first boot of a disk. Unless it has `applied` the config, the host doesn't come up, and
   * `detail` says why. With `waiting` it retries a source for ever.
   */
  | {
      readonly kind: "host.ignition";
      readonly result: "applied" | "failed" | "waiting";
      readonly detail: string;
    }
  /** A shutdown has begun. The host boots again afterwards. */
  | { readonly kind: "host.rebooting"; readonly reason: string; readonly method?: RebootMethod }
  /** The main process of a unit stands still, because its dump has begun. */
  | { readonly kind: "criu.frozen"; readonly unit: string; readonly pid: number }
  | { readonly kind: "criu.dumped"; readonly unit: string }
  /** It goes on as `pid`, after `paused` µs on the host's clock. */
  | {
      readonly kind: "criu.restored";
      readonly unit: string;
      readonly pid: number;
      readonly paused: Micros;
    }
  /** Its memory is lost. `version` is the release that runs. */
  | {
      readonly kind: "criu.failed";
      readonly unit: string;
      readonly step: "dump" | "restore";
      readonly version: string;
      readonly reason: string;
    }
  /** A shutdown has begun. The host then stays off until it is switched on. */
  | { readonly kind: "host.powering-off"; readonly reason: string }
  /**
   * coreos-cloudinit has ended. If it failed, `detail` is its error, which names the unit or file.
   * The steps after the error were not done. `detail` begins with `OEM` for the config of the
   * image's provider.
   */
  | {
      readonly kind: "host.cloud-config";
      readonly result: "applied" | "failed";
      readonly detail: string;
    }
  /**
   * coreos-cloudinit has waited for a minute for the job of `unit`. The `commandsLeft` unit
   * commands after it are not run before the job ends. `pendingCloudConfig` returns the same from a
   * host's state at any time.
   */
  | { readonly kind: "cloudinit.waiting"; readonly unit: string; readonly commandsLeft: number }
  /**
   * A unit has started a program of the OS that is not modelled: a service of the image, or docker
   * or rkt on a host without container engines. The program does nothing. It runs until it is
   * stopped, or ends after a moment if the unit has Type=oneshot, unless the scenario's `processes`
   * describe it. Recorded once for each unit of a host.
   *
   * `instead` is what models it: `containers` (the scenario needs `containers:`), `coreos.etcd2`
   * (the unit runs etcd 0.4, which is not modelled), or "" if nothing does. With `restart`, only the
   * unit's checkpoint is not modelled. With `unit-file`, the unit is only assumed to exist, and `program` is empty.
   * A {@link StandIn} has its own values, and makes the verdict unknown.
   */
  | {
      readonly kind: "host.not-modelled";
      readonly unit: string;
      /** Base name of the program, or the `flags` of a real container that are not applied. */
      readonly program: string;
      readonly instead: StandIn["instead"] | "containers" | "flags" | "restart" | "unit-file" | "";
    }
  /** A modelled daemon rejects its settings and exits. `message` is its error message. */
  | {
      readonly kind: "host.settings-rejected";
      readonly unit: string;
      readonly program: string;
      readonly message: string;
    }
  /** A member that has peers listens at none of the peer URLs that it advertises. */
  | {
      readonly kind: "etcd.not-listening";
      readonly advertised: readonly string[];
      readonly listens: readonly string[];
    }
  /** A member without the v2 API has answered its first v2 request with 404. */
  | { readonly kind: "etcd.v2-refused" }
  /** A process of a user's program starts. The world runs its code. */
  | {
      readonly kind: "program.started";
      readonly unit: string;
      readonly pid: number;
      readonly module: string;
      readonly args: readonly string[];
    }
  | {
      readonly kind: "program.signalled";
      readonly unit: string;
      readonly pid: number;
      readonly signal: string;
    }
  /** The code of a plugin's daemon has thrown, or has broken a rule for machines. Its process ends. */
  | { readonly kind: "host.daemon-threw"; readonly program: string; readonly message: string }
  | {
      readonly kind: "host.daemon-started" | "host.daemon-ended";
      readonly program: string;
      readonly unit: string;
    }
  /** It has only its kind in a run that nobody logs. `core/view/daemon-steps.ts` describes the fields. */
  | {
      readonly kind: "host.daemon-stepped";
      readonly program?: string;
      readonly stimulus?: unknown;
      readonly changes?: readonly unknown[];
      readonly effects?: readonly unknown[];
      /** Of a message: that it has arrived before, and how long it has taken if that was long. */
      readonly isRepeat?: true;
      readonly age?: Micros;
    }
  /** `value` is JSON text, here and in the next kind. */
  | {
      readonly kind: "host.daemon-said";
      readonly program: string;
      readonly what: string;
      readonly value?: string;
    }
  | {
      readonly kind: "host.daemon-dropped";
      readonly program: string;
      readonly reason: string;
      readonly count: number;
      readonly from: string;
    }
  | { readonly kind: "host.daemon-lost-store"; readonly program: string; readonly value: string }
  /** A daemon cannot read its data and exits. `message` is its error message. */
  | {
      readonly kind: "host.data-damaged";
      readonly unit: string;
      readonly program: string;
      readonly message: string;
    }
  /** Bottlerocket's updater has done what the cluster's operator told it, or an error. */
  | { readonly kind: "bottlerocket.result"; readonly id: number; readonly error: string | null }
  /** An operator has deleted etcd's data directory, or has replaced it with a backup. */
  | {
      readonly kind: "host.etcd-data";
      readonly change: "deleted" | "deleted with its container" | "restored";
    }
  /** A process of the unit `by` has run systemctl to change a unit; with "", an operator in a procedure. `error` is systemd's refusal, or "". */
  | {
      readonly kind: "host.systemctl";
      readonly by: string;
      readonly verb: string;
      readonly unit: string;
      readonly error: string;
    }
  /** An operator made the boot loader prefer this slot. */
  | { readonly kind: "host.slot-chosen"; readonly slot: SlotName; readonly version: string }
  /** Somebody other than the host's updater has changed a slot. `change` is a command, or `write` for its beginning. */
  | {
      readonly kind: "host.slot-changed";
      readonly change: string;
      readonly slot: SlotName;
      readonly version: string;
    }
  /** An installation that somebody has started on the host has failed. */
  | { readonly kind: "host.install-failed"; readonly version: string; readonly error: string }
  /** A defect of the running release was triggered. */
  | { readonly kind: "host.defect"; readonly defect: string; readonly unit: string }
  /**
   * A backend of this host's balancer starts to fail requests, or answers again. `backend` is "" if
   * the balancer has none.
   */
  | { readonly kind: "balancer.fails"; readonly status: number; readonly backend: string }
  | { readonly kind: "balancer.answers"; readonly backend: string }
  | TroubleFact
  | PackageFact
  | ContainerFact
  | FlannelFact
  | ConfdFact
  | EtcdFact
  | SystemdFact
  | FleetFact
  | UpdateFact
  | LocksmithFact
  | zincati.ZincatiFact
  | bottlerocket.UpdaterFact
  | DiscoveryFact;
