import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import type { PolicyChange } from "./rollout-policy.js";

/** An action and its time, in µs from the start of the run. */
export interface TimelineEntry {
  readonly at: Micros;
  readonly action: Action;
}

/** An action of an operator. `via` is the host that receives the request; null for any that replies. */
export type Action =
  /** The fleetctl command, for units with their full names (`web@1.service`). */
  | {
      readonly kind: FleetctlAction;
      readonly units: readonly string[];
      readonly via: NodeIndex | null;
    }
  /** `locksmithctl lock` and `unlock`, in the name of a host. */
  | {
      readonly kind: "lock" | "unlock";
      readonly host: NodeIndex;
      /** Group of the lock; absent for the lock without a group. */
      readonly group?: string;
      readonly via: NodeIndex | null;
    }
  /** `locksmithctl set-max`. */
  | {
      readonly kind: "set-max";
      readonly max: number;
      /** Group of the lock; absent for the lock without a group. */
      readonly group?: string;
      readonly via: NodeIndex | null;
    }
  | {
      readonly kind: "power-off";
      readonly hosts: readonly NodeIndex[];
      readonly loseUnsyncedPpm: number;
    }
  /**
   * `add-host` boots a new host; `terminate` removes a host for good, with its disk. `rollback` boots the other slot:
   * `cgpt prioritize`, then a reboot.
   */
  | {
      readonly kind: "power-on" | "reboot" | "rollback" | "terminate" | "add-host";
      readonly hosts: readonly NodeIndex[];
    }
  /** `systemctl`, on these hosts. */
  | {
      readonly kind: "systemctl";
      readonly verb: SystemctlVerb;
      readonly unit: string;
      readonly hosts: readonly NodeIndex[];
    }
  /** Dynamic metadata of a machine, as a PATCH of fleet's `/machines` writes it; "" deletes a key. */
  | {
      readonly kind: "fleet-metadata";
      readonly host: NodeIndex;
      readonly set: Readonly<Record<string, string>>;
      readonly via: NodeIndex | null;
    }
  /** `etcdctl set` on the v2 store. */
  | {
      readonly kind: "etcd-set";
      readonly key: string;
      readonly value: string;
      readonly via: NodeIndex | null;
    }
  /** `etcdctl rm --recursive` on the v2 store. */
  | { readonly kind: "etcd-delete"; readonly key: string; readonly via: NodeIndex | null }
  /** `etcdctl move-leader`. */
  | { readonly kind: "move-leader"; readonly to: NodeIndex }
  /** `etcdctl defrag` on the host's member. */
  | { readonly kind: "defragment"; readonly host: NodeIndex }
  /** `etcdctl member add` and `member remove`. The host itself is not changed. */
  | {
      readonly kind: "member-add" | "member-remove";
      readonly host: NodeIndex;
      readonly via: NodeIndex | null;
    }
  /**
   * Replaces a host: `member-add` and `add-host` for the new one, which starts with the members that
   * `member add` printed, then after `overlap` `terminate` for the old one. With the safeguard
   * `remove_before_add` the old member is removed first.
   */
  | {
      readonly kind: "replace-host";
      readonly host: NodeIndex;
      readonly by: NodeIndex;
      readonly overlap: Micros;
    }
  /** `update_engine_client -update`, on these hosts. */
  | { readonly kind: "attempt-update"; readonly hosts: readonly NodeIndex[] }
  /** Somebody logs in on these hosts, or everybody logs out. */
  | { readonly kind: "login" | "logout"; readonly hosts: readonly NodeIndex[] }
  /** Points a channel at a release. */
  | { readonly kind: "publish"; readonly channel: string; readonly version: string }
  /** Changes the policy of an update group; without a group, of the first one. */
  | { readonly kind: "set-policy"; readonly policy: PolicyChange; readonly group?: string }
  /** Keeps an update group on a release until `unpin`; without a group, the first one. */
  | { readonly kind: "pin"; readonly version: string; readonly group?: string }
  | { readonly kind: "unpin"; readonly group?: string }
  /** A channel never offers this release. */
  | { readonly kind: "skip"; readonly channel: string; readonly version: string }
  /** Adds to the cloud-config of hosts, and applies it. */
  | {
      readonly kind: "set-cloud-config";
      readonly hosts: readonly NodeIndex[];
      readonly cloudConfig: string;
    }
  /** `systemctl edit`: writes a drop-in of a unit. */
  | {
      readonly kind: "systemctl-edit";
      readonly hosts: readonly NodeIndex[];
      readonly unit: string;
      readonly content: string;
    }
  /** Cuts links until `heal`. */
  | {
      readonly kind: "partition";
      readonly from: readonly NodeIndex[];
      readonly to: readonly NodeIndex[];
      readonly oneWay: boolean;
    }
  /** Restores all links that the timeline has cut. */
  | { readonly kind: "heal" }
  /** Writes a label to the log. */
  | { readonly kind: "mark"; readonly label: string };

/** Commands of systemctl; `sighup` is `kill --signal=HUP`. */
export const SYSTEMCTL_VERBS = [
  "start",
  "stop",
  "restart",
  "try-restart",
  "reload",
  "reload-or-restart",
  "isolate",
  "sighup",
] as const;

/** One of `SYSTEMCTL_VERBS`. */
export type SystemctlVerb = (typeof SYSTEMCTL_VERBS)[number];

/** Actions of fleetctl. */
export const FLEETCTL_ACTIONS = [
  "fleet-submit",
  "fleet-load",
  "fleet-start",
  "fleet-stop",
  "fleet-unload",
  "fleet-destroy",
] as const;

/** One of `FLEETCTL_ACTIONS`. */
export type FleetctlAction = (typeof FLEETCTL_ACTIONS)[number];
