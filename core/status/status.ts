import type { Micros } from "../kernel/index.js";

/** How a host installs and boots releases. `packages`: it has no slots, as Debian. */
export type UpdateSystem =
  | "rauc"
  | "flatcar"
  | "rpm-ostree"
  | "bootc"
  | "sysupdate"
  | "packages"
  | "unknown";

/** A root slot, or a deployment. */
export interface SlotStatus {
  /** What commands call it: a RAUC slot, a partition, a checksum or a digest. */
  readonly name: string;
  /** Null if the host doesn't say. */
  readonly version: string | null;
  readonly isBooted: boolean;
  /** Whether the next boot starts it. */
  readonly isNext: boolean;
  /** `trying`: it can boot, but no boot was marked good. `bad`: the boot loader skips it. */
  readonly state: "good" | "trying" | "bad" | "unknown";
}

/** A program of the host that installs updates or reboots by itself. */
export interface AgentStatus {
  /** Such as `update-engine`, `locksmithd`, `zincati` or `kured`. */
  readonly name: string;
  /** In the agent's own words. */
  readonly state: string;
  /** Whether it would reboot the host by itself. */
  readonly reboots: boolean;
  /** Time since it last asked for updates; null if unknown. */
  readonly askedAgo: Micros | null;
}

/** The etcd member on a host. */
export interface MemberStatus {
  readonly id: string;
  /** `down`: the host has a member, which doesn't answer. */
  readonly role: "leader" | "follower" | "learner" | "no-leader" | "down";
  readonly term: number;
  /** Number of voting members of its cluster; null if unknown. */
  readonly voters: number | null;
}

/** What one look at a host showed. Real and simulated hosts give the same. */
export interface HostStatus {
  readonly name: string;
  readonly machineId: string;
  /** Changes with each boot. */
  readonly bootId: string;
  readonly uptime: Micros;
  /** `ID` of os-release. */
  readonly os: string;
  /** The running release. */
  readonly version: string;
  readonly system: UpdateSystem;
  readonly slots: readonly SlotStatus[];
  readonly isInstalling: boolean;
  /** Why the last installation failed; "" if it didn't. */
  readonly installError: string;
  readonly needsReboot: boolean;
  readonly agents: readonly AgentStatus[];
  /** Null if the host has no member. */
  readonly etcd: MemberStatus | null;
  readonly failedUnits: readonly string[];
}

/** The status of a host, or why there is none. */
export type HostReading =
  | { readonly name: string; readonly status: HostStatus }
  | { readonly name: string; readonly status: null; readonly error: string };
