import { type Micros, SECOND } from "../../kernel/index.js";
import type { Baseline, BootRisk, Packages, Unlisted } from "./baseline.js";
import type { Unread } from "./unread.js";

/** How a host installs and boots releases. `packages`: it has no slots, as Debian. `commands`: a rollout's policy says how. */
export type UpdateSystem =
  "rauc" | "flatcar" | "rpm-ostree" | "bootc" | "sysupdate" | "packages" | "commands" | "unknown";

/** A root slot, or a deployment. */
export interface SlotStatus {
  /** What commands call it: a RAUC slot, a partition, a checksum or a digest. */
  readonly name: string;
  /** Null if the host doesn't say. */
  readonly version: string | null;
  readonly isBooted: boolean;
  /** Whether the next boot starts it. */
  readonly isNext: boolean;
  /**
   * `trying`: it can boot, but no boot was marked good. `bad`: the boot loader skips it. RAUC doesn't report the mark, so its
   * booted slot is `good` as long as it has attempts left.
   */
  readonly state: "good" | "trying" | "bad" | "unknown";
  /** Present on a bad slot that was written during this boot, and so has never been booted. */
  readonly isUntried?: true;
  /** Present on a bad slot if the partition table shows that it has used up its tries. */
  readonly hasFailed?: true;
  /** Present if it was made from a container image. */
  readonly image?: SlotImage;
  /** The SHA-256 of the images that RAUC wrote into it and its child slots, by their class. Absent if it has recorded none. */
  readonly checksums?: Readonly<Record<string, string>>;
}

/** The container image of a deployment. */
export interface SlotImage {
  /** With ostree's transport: `ostree-image-signed:docker://quay.io/example/os:2`. */
  readonly reference: string;
  /** Of the manifest for the host's architecture. */
  readonly digest: string;
  /** The commit of ostree, with its serial number unless that is 0. "" without ostree. */
  readonly commit: string;
}

/** A program of the host that installs updates or reboots by itself. */
export interface AgentStatus {
  /** Such as `update-engine`, `locksmithd`, `zincati` or `kured`. */
  readonly name: string;
  /** In the agent's own words. */
  readonly state: string;
  /** Whether it would reboot the host by itself. */
  readonly reboots: boolean;
  /** Present if it is idle only until the next boot, and may reboot the host from then on. */
  readonly rebootsAfterBoot?: true;
  /** Present if it installs releases by itself, now or after the next boot, but doesn't reboot. */
  readonly installs?: true;
  /** Time since it last asked for updates; null if unknown. */
  readonly askedAgo: Micros | null;
  /** The longest time between its checks with default settings. */
  readonly asksEvery?: Micros;
  /** How it decides when to reboot, such as `etcd-lock` or `periodic`. */
  readonly strategy?: string;
  /** Its reboot window, as the settings have it. */
  readonly window?: string;
  /** Why it does nothing, although it is installed and enabled. */
  readonly trouble?: string;
}

/** The name of the agent that stands for a scheduled shutdown. Its state is such as "scheduled a reboot for 2030-01-05 02:00 UTC". */
export const LOGIND = "logind";

/** The etcd member on a host. IDs have 16 hex digits, and are "" if the member doesn't answer. */
export interface MemberStatus {
  readonly id: string;
  /** `down`: the host has a member, which doesn't answer. `unknown`: it runs, but could not be asked. */
  readonly role: "leader" | "follower" | "learner" | "no-leader" | "down" | "unknown";
  readonly term: number;
  /** Number of voting members of its cluster; null if unknown. */
  readonly voters: number | null;
  readonly cluster?: string;
  readonly version?: string;
  /** Why a member that has a leader is of no use to its clients or the quorum. */
  readonly trouble?: MemberTrouble;
  /** The alarms of its cluster, such as `NOSPACE`. Absent if there is none. */
  readonly alarms?: readonly string[];
  /** ID of the leader that it knows. */
  readonly leader?: string;
  /** All members of its cluster, sorted by ID. */
  readonly members?: readonly {
    readonly id: string;
    readonly name: string;
    readonly votes: boolean;
  }[];
  /** Its settings. Absent if they could not be read. */
  readonly heartbeat?: Micros;
  readonly election?: Micros;
}

/** `behind`: it lacks entries that the leader has committed. `no-read`: a linearizable read failed. */
export type MemberTrouble = "behind" | "no-read";

/** A unit, with systemd's names of its states. */
export interface UnitStatus {
  readonly name: string;
  readonly active: string;
  readonly sub: string;
  readonly result: string;
  /** Number of automatic restarts since it was started. */
  readonly restarts: number;
  /** `RestartSec=` of a service that restarts. */
  readonly restartDelay?: Micros;
  /** Time from its last end to its last automatic restart, by systemd's own clock. */
  readonly restartTook?: Micros;
}

/** A lock that limits how many hosts reboot at once. */
export interface LockStatus {
  /** The program that keeps the lock. */
  readonly kind: "locksmith" | "kured";
  /** locksmith's group, or kured's DaemonSet. "" for the default group. */
  readonly group: string;
  /** How many hosts may hold it at once. */
  readonly max: number;
  /** Machine IDs for locksmith, names of nodes for kured. */
  readonly holders: readonly string[];
  /** Grows with each change, so that the later of two readings is known. */
  readonly revision: number;
}

/** What rollouts have left in a host's state folder. */
export interface RolloutTrace {
  /** The driver that has claimed the host. It is alive if it has renewed its claim in time. */
  readonly claim?: { readonly driver: string; readonly isAlive: boolean };
  /** The last update, unless it was confirmed, has not failed since, and the host is in service. */
  readonly update?: {
    readonly version: string;
    /** The phase of its note. All but `failed` need a further step. */
    readonly phase: string;
    /** Whether the host has booted since the phase began. */
    readonly hasRebooted: boolean;
    readonly failure: { readonly cause: string; readonly detail: string } | null;
    /** The node that it has cordoned. */
    readonly cordoned?: string;
    /** Present if the policy's `before` commands may have run, and its `after` commands have not. */
    readonly isOut?: true;
  };
}

/** A service that systemd is about to restart, or has restarted less than `STEADY` ago. */
export interface RestartedService {
  readonly name: string;
  /** False if it has exited with success, as a worker does after some jobs. */
  readonly hasCrashed: boolean;
}

/** A service that systemd has restarted is in a baseline once it has run for so long. */
export const STEADY: Micros = 30 * SECOND;

/** What one look at a host showed. Real and simulated hosts give the same. */
export interface HostStatus {
  /** The name of the host in the inventory. */
  readonly name: string;
  /** The content of `/etc/machine-id`. */
  readonly machineId: string;
  /** Changes with each boot. */
  readonly bootId: string;
  /** The time since its boot. */
  readonly uptime: Micros;
  /** `ID` of os-release. */
  readonly os: string;
  /** The running release. */
  readonly version: string;
  /** The system that installs its OS updates. */
  readonly system: UpdateSystem;
  /** Its root slots or deployments. */
  readonly slots: readonly SlotStatus[];
  /** Whether an update is being installed. */
  readonly isInstalling: boolean;
  /** Why the last installation failed; "" if it didn't. */
  readonly installError: string;
  /** Whether it is known to need a reboot. */
  readonly needsReboot: boolean;
  /** Why the host may need a reboot although `needsReboot` is false. Absent if that is known. */
  readonly rebootDoubt?: string;
  /** The agents that update or reboot it. */
  readonly agents: readonly AgentStatus[];
  /** Timers that are no known agent, but may update or reboot the host, going by their names. Absent if there is none. */
  readonly unknownTimers?: readonly string[];
  /** Null if the host has no member. */
  readonly etcd: MemberStatus | null;
  /** The systemd units that have failed. */
  readonly failedUnits: readonly string[];
  /** Only a driver reads it. Absent if it could not be read. */
  readonly baseline?: Baseline;
  /** The names of what comes and goes on a healthy host, and so is not in that baseline. Absent if there is none. */
  readonly varying?: readonly string[];
  /** The parts of a baseline that the host has no means to list, with the reasons. Absent if there is none. */
  readonly unlisted?: Unlisted;
  /** Read with the baseline. A patch may add, replace and remove packages, so none is required. */
  readonly packages?: Packages;
  /** What its next boot would lose or fail at. Only `orrery status` and the first look of a driver read it. */
  readonly bootRisks?: readonly BootRisk[];
  /** The services that are not in that baseline because of a restart. Absent if there is none. */
  readonly restarted?: readonly RestartedService[];
  /** The units of etcd and of the agents, and those that were asked for, sorted by name. */
  readonly units?: readonly UnitStatus[];
  /** The reboot lock that the host uses. Absent if it has none, or could not read it. */
  readonly lock?: LockStatus;
  /** Present if RAUC's journal of this boot is whole, and has no `mark-good`. */
  readonly isUnmarked?: true;
  /** What needs the reboot on a host without slots, such as names of packages. */
  readonly rebootFor?: string;
  /** Present while systemd boots or shuts down. */
  readonly phase?: "starting" | "stopping";
  /** How the boot before this one ended. Absent if the journal doesn't say. */
  readonly lastShutdown?: "orderly" | "crash";
  /** Present if the running release has the unit that goes back to the old slot when no driver confirms a boot. */
  readonly hasGuard?: true;
  /** The inhibitor locks that block a reboot, each as `who (why)`. Absent if there is none. */
  readonly inhibitors?: readonly string[];
  /** Only `orrery status` reads it. Absent if no rollout has left anything. */
  readonly rollout?: RolloutTrace;
  /** Absent if all of it could be read. */
  readonly unread?: Unread;
}

/** The status of a host, or why there is none. */
export type HostReading =
  | { readonly name: string; readonly status: HostStatus }
  | {
      readonly name: string;
      readonly status: null;
      readonly error: string;
      /** Present if the host runs, but allows no login. The other errors are part of every reboot. */
      readonly isLoginError?: true;
    };

type WithSlots = Pick<HostStatus, "slots">;

export const bootedSlot = ({ slots }: WithSlots): SlotStatus | undefined =>
  slots.find(({ isBooted }) => isBooted);

/** A deployment of ostree that is staged but locked, so that a plain reboot discards it. */
export function downloadedSlot({
  system,
  slots,
}: Pick<HostStatus, "system" | "slots">): SlotStatus | undefined {
  if (system !== "bootc" && system !== "rpm-ostree") return undefined;
  return slots.find(({ state, isBooted, isNext }) => state === "trying" && !isBooted && !isNext);
}

/** The old slot, if it is next only because the running boot has used its last attempt. Marking that boot good ends this. */
export function fallbackSlot(status: WithSlots): SlotStatus | undefined {
  if (bootedSlot(status)?.state !== "trying") return undefined;
  return status.slots.find(({ isNext, state }) => isNext && state === "good");
}

/** The slot that somebody has chosen for the next boot, if it is not the running one. */
export function armedSlot(status: WithSlots): SlotStatus | undefined {
  if (fallbackSlot(status) !== undefined) return undefined;
  return status.slots.find(({ isNext, isBooted }) => isNext && !isBooted);
}

/** Whether the running boot is known not to be marked good. */
export const isUnconfirmed = (status: HostStatus): boolean =>
  status.isUnmarked === true || bootedSlot(status)?.state === "trying";

/** Whether a member answers. */
export const isAnswering = (member: MemberStatus | null | undefined): boolean =>
  member != null && member.role !== "down" && member.role !== "unknown";

/** Whether two readings differ in nothing but the passing of time. */
export function isSameReading(a: HostReading, b: HostReading): boolean {
  if (a.status === null || b.status === null) return a.status === b.status;
  return timeless(a.status) === timeless(b.status);
}

const timeless = (status: HostStatus): string =>
  JSON.stringify(status, (key, value: unknown) =>
    key === "uptime" || key === "askedAgo" ? undefined : value,
  );
