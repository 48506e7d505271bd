import type { Generator, Micros, NodeIndex } from "../kernel/index.js";
import type { Step as CloudInitStep } from "../models/cloudconfig/index.js";
import type { DockerRun } from "../models/container/index.js";
import type { DiscoveryRequest, DiscoveryState } from "../models/discovery/index.js";
import type { EtcdBugs, EtcdState } from "../models/etcd/index.js";
import type { FleetProfile, FleetState } from "../models/fleet/index.js";
import type { FirstBoot } from "../models/ignition/index.js";
import type { ExecProcess, SystemdState } from "../models/systemd/index.js";
import type {
  bottlerocket,
  CheckpointSettings,
  LocksmithState,
  RebootMethod,
  RestoreObstacle,
  SlotName,
  Slots,
  UpdateState,
  ZoneTable,
  zincati,
} from "../models/update/index.js";
import type { ContainerHost, HostContainerConfig, Programs } from "./container-state.js";
import type { BootSetup, PackageRelease, PackageUpdates } from "./package-state.js";
import type { ServiceRole, StandIn } from "./services.js";
import type { Trouble } from "./trouble-state.js";

/**
 * Configuration of a host that does not change: its hardware, its user data, and the other nodes.
 */
export interface HostConfig {
  readonly index: NodeIndex;
  readonly name: string;
  /** 32 lowercase hex digits. */
  readonly machineId: string;
  /** Private IPv4 address. */
  readonly address: string;
  /** OS version in the first slot of a new host. */
  readonly osVersion: string;
  /** User data; "" for none. */
  readonly cloudConfig: string;
  /** Cloud-config that the provider has put into the image. It is applied before the user data. */
  readonly oemConfig?: string;
  /** The one service of a minimal image, which has nothing else. Its boot takes a tenth of the steps. */
  readonly onlyUnit?: { readonly name: string; readonly content: string };
  /** What Ignition does at the first boot. Absent without a Butane or Ignition config. */
  readonly ignition?: FirstBoot;
  /** Added to the fleet metadata of the cloud-config. */
  readonly metadata: Readonly<Record<string, string>>;
  /** Node of each address, including this host's own. */
  readonly directory: Readonly<Record<string, NodeIndex>>;
  /** Names of all hosts, by node. Absent if peers are known only by address. */
  readonly names?: readonly string[];
  /** Nodes of the services; null if the cluster has none. */
  readonly updateNode: NodeIndex | null;
  readonly discoveryNode: NodeIndex | null;
  readonly etcd: HostEtcdConfig;
  readonly fleet: HostFleetConfig;
  readonly update: HostUpdateConfig;
  /** The host's time zone. Absent for UTC. */
  readonly timeZone?: ZoneTable;
  /** The OS is Flatcar, CoreOS's successor: update_engine reports a rollback, and reads /etc/flatcar/update.conf. */
  readonly flatcar?: true;
  /** Absent on CoreOS and Flatcar, which have update_engine and locksmithd. */
  readonly agent?: HostAgentConfig;
  /** Present if no program updates the host, so that somebody has to install its releases. */
  readonly agentless?: HostAgentlessConfig;
  /** `ID` of os-release, as its status shows it. Absent for that of its family. */
  readonly osId?: string;
  /** The slot that a new host has its OS in. Absent for the first. */
  readonly firstSlot?: SlotName;
  /** Absent if it reboots through its firmware and keeps nothing. */
  readonly reboot?: HostRebootConfig;
  readonly safeguards: HostSafeguards;
  /** Defects of releases, by version. */
  readonly defects: Readonly<Record<string, readonly HostDefect[]>>;
  readonly seed: number;
  /** Absent on hosts without container engines. */
  readonly containers?: HostContainerConfig;
  /** Absent if no timer updates its packages. */
  readonly packageUpdates?: PackageUpdates;
  /** Absent if no restart of a unit harms its network. */
  readonly bootSetup?: readonly BootSetup[];
  /** What the scenario says of services that the host doesn't model itself. Absent if it says nothing. */
  readonly described?: {
    /** The patterns of `processes:`. */
    readonly processes: readonly string[];
    /** What the world simulates for this host. */
    readonly roles: readonly ServiceRole[];
  };
}

/**
 * Settings of etcd that come from the scenario. The environment of the process takes precedence.
 */
export interface HostEtcdConfig {
  readonly heartbeat: Micros;
  readonly election: Micros;
  readonly snapshotCount: number;
  /** `--experimental-snapshot-catchup-entries`; absent for etcd's default. */
  readonly catchUpEntries?: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /** `--strict-reconfig-check`, unless the environment sets it. */
  readonly strictReconfigCheck: boolean;
  /** A leader that is stopped does not hand over, as before etcd 3.1. Default: false. */
  readonly stopsWithoutHandover?: boolean;
  /** Release, such as `3.4.23`. */
  readonly version: string;
  /** Operators install other releases during the run. Absent if they don't. */
  readonly changesVersion?: true;
  readonly bugs: HostBugs;
  /** Record raft's events as facts. Default: false. */
  readonly trace?: boolean;
}

/** Deliberate bugs of the etcd process. */
export interface HostBugs extends Required<EtcdBugs> {
  /** Every range request is answered from the member's own store. */
  readonly staleReads: boolean;
}

/**
 * Settings of fleetd that come from the scenario. The environment of the process takes precedence.
 */
export interface HostFleetConfig {
  readonly agentTtl: Micros;
  /** A safeguard sets the TTL, so the environment does not change it. Absent otherwise. */
  readonly keepsTtl?: true;
  readonly engineReconcile: Micros;
  readonly etcdRequestTimeout: Micros;
  readonly enableGrpc: boolean;
  readonly profile: FleetProfile;
}

export interface HostUpdateConfig {
  /** Update group if update.conf sets none. */
  readonly track: string;
  readonly firstCheck: readonly [Micros, Micros];
  readonly period: readonly [Micros, Micros];
}

/** Families of operating systems, besides CoreOS, whose updates are modelled. */
export type OsFamily = "fedora-coreos" | "bottlerocket";

/** Families without an agent. `packages` has no slots to go back to. */
export type AgentlessFamily = "rauc" | "sysupdate" | "bootc" | "packages";

/** The OS of a host without an agent. */
export interface HostAgentlessConfig {
  readonly family: AgentlessFamily;
  /** Boots that a slot gets until it is marked good. Absent for those of the family. */
  readonly attempts?: number;
  /** A unit of the image marks every boot good. */
  readonly marksGood: boolean;
}

/** How an installation fails: the image is refused, or the slot is left half written. */
export type InstallFailure = "damaged-image" | "install-fails";

/** The installation that somebody has started on a host, or why the last one failed. */
export interface Installer {
  readonly running: { readonly version: string; readonly failure: InstallFailure | null } | null;
  readonly error: string;
}

/** The agent that updates a host of another family than CoreOS. */
export interface HostAgentConfig {
  readonly family: OsFamily;
  /** The stream of Fedora CoreOS that the host follows. */
  readonly stream: string;
  /** Size of a release's download. */
  readonly sizeBytes: number;
  /** Zincati's strategy `fleet_lock`, instead of `immediate`. */
  readonly fleetLock: boolean;
  /** Zincati's strategy `periodic`: the times at which the host may reboot. It takes precedence. */
  readonly schedule?: zincati.WeeklySchedule;
  /** The time zones that Zincati's fragments can name. Absent if there are none. */
  readonly zones?: readonly { readonly name: string; readonly table: ZoneTable }[];
  /** An operator of the cluster tells Bottlerocket's updater what to do. */
  readonly isOperated?: true;
}

/** How a host reboots for an update or an operator. */
export interface HostRebootConfig {
  readonly method: RebootMethod;
  readonly checkpoint?: CheckpointSettings | undefined;
  readonly diskBytesPerSecond: number;
  /** What keeps a checkpoint of another release from being restored, by version. */
  readonly obstacles: Readonly<
    Record<string, readonly { readonly changes: RestoreObstacle; readonly from: Micros }[]>
  >;
}

/** The main process of a unit, from the start of its dump to the end of its restore. */
export interface Checkpoint {
  phase: "dumping" | "saved" | "restoring";
  /** The process that is dumped, or that restores. */
  pid: number;
  /** On the host's clock. */
  readonly frozenAt: Micros;
  /** The release that it ran on. */
  readonly version: string;
  hasNewKernel: boolean;
  /** Null if the world simulates the process. */
  readonly daemon: Daemon | null;
  /** Its own ids of the requests to etcd that were pending. */
  readonly calls: readonly number[];
  /** The command that restores it, while it does. */
  child: ExecProcess | null;
}

/** Safeguards that the real system did not have. */
export interface HostSafeguards {
  readonly rebootHealthGate: boolean;
  readonly quorumGate: boolean;
  readonly markGoodGate: boolean;
  /** With `rebootHealthGate`: the host is healthy only after `workload-healthy`. */
  readonly workloadGate?: true;
}

/**
 * A defect of a release. `after` is a closed range in µs. Before `from` on the host's clock it does not show.
 */
export type HostDefect = {
  readonly from?: Micros;
  /** It shows only while the other slot has one of these releases. Absent for any. */
  readonly comingFrom?: readonly string[];
} & HostDefectKind;

type HostDefectKind =
  | {
      readonly kind: "crash" | "crash-peers" | "exit" | "hang";
      /** Daemon, unit without suffix, or glob over unit names. */
      readonly target: string;
      readonly after: readonly [Micros, Micros];
      readonly code: number;
    }
  | { readonly kind: "panic-on-boot"; readonly after: readonly [Micros, Micros] };

/** The name of a row in the table of daemons, such as `fleetd` or `update_engine`. */
export type DaemonName = string;

export interface Daemon {
  readonly name: DaemonName;
  readonly pid: number;
  readonly unit: string;
  readonly environment: Readonly<Record<string, string>>;
  /** The release that its image's tag names. Absent if it has none. */
  version?: string;
  /** The state and the armed timers of its machine, if `defineDaemon` describes it. */
  machine?: {
    readonly state: unknown;
    readonly timers: Set<string>;
    /** When each timer is due on the host's clock. Only on hosts with checkpoints. */
    due?: Map<string, Micros>;
  };
}

/** A value that a daemon has stored, and whose sync is under way. */
export interface PendingStore {
  readonly token: number;
  readonly program: string;
  readonly pid: number;
  readonly json: string;
}

/** The etcd process. It first finds its cluster, then runs a member or a proxy. */
export interface EtcdProcess {
  readonly pid: number;
  readonly environment: Readonly<Record<string, string>>;
  /** State of the bootstrap with a discovery token. */
  discovery: DiscoveryState | null;
  /** The pending watch at the discovery service, which has no timeout; null if none. */
  discoveryWatch: { readonly id: number; readonly request: DiscoveryRequest } | null;
  /** The process waits for the member list: to join the cluster, or to learn whether it was a member before. */
  joining: boolean;
  /** The host's member runs in this process. */
  serving: boolean;
  /** In proxy mode: nodes of the members that it forwards to. */
  proxyFor: NodeIndex[] | null;
  /** Node of each raft id that was looked up. */
  peers: Map<number, NodeIndex>;
  /** Present if it listens at none of the peer URLs that it advertises. */
  notListening?: {
    readonly advertised: readonly string[];
    readonly listens: readonly string[];
    isReported: boolean;
  };
  /** Present if it doesn't serve the v2 API. */
  withoutV2?: { isReported: boolean };
}

/** The etcd process of a container. */
export interface ContainedEtcd {
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** From the image's tag. Absent if the tag names no release. */
  readonly version?: string;
  /** Its data directory is on a volume, and so outlives the container. */
  readonly keepsData: boolean;
  /** The text of its `--config-file` when the container was created. */
  readonly configFile?: string;
  /** It has `-p`, so its own ports and addresses may differ from those that peers dial. */
  readonly publishesPorts?: true;
}

/** The container in which a host's etcd runs. */
export interface EtcdContainer extends ContainedEtcd {
  readonly engine: "docker" | "podman";
  /** The name of its unit, if `--name` gives it none. */
  readonly name: string;
  /** The unit that has created it. */
  readonly unit: string;
  /** `--rm`. */
  readonly removes: boolean;
  readonly restart: DockerRun["restart"]["name"];
  status: "running" | "stopping" | "stopped" | "restarting" | "removed";
  /** The processes that wait for its end, by pid. Only an attached one passes signals on, and gets the exit status. */
  readonly clients: Map<number, "attached" | "follows" | "stops" | "restarts">;
}

/** The client that made a request. The request id of a program is its pid; `daemon:` is followed by a pid. */
export type EtcdOwner =
  "fleet" | "locksmith" | "flannel" | "confd" | "program" | `daemon:${number}`;

/** A pending request of a local etcd client. */
export interface EtcdClientCall {
  readonly owner: EtcdOwner;
  /** The owner's request id. */
  readonly id: number;
  /** Node that it was sent to; this host's own index for the local member. */
  readonly node: NodeIndex;
}

/**
 * A client that waits for a reply of the local member. `node` is this host's own index for local
 * clients.
 */
export interface MemberClient {
  readonly node: NodeIndex;
  readonly call: number;
}

/** Progress of coreos-cloudinit through its steps. */
export interface CloudInitRun {
  readonly pid: number;
  readonly steps: readonly CloudInitStep[];
  next: number;
  /** The unit whose job it waits for. */
  waitingFor: string | null;
  /** Id of the pending systemd call; 0 if none. */
  call: number;
}

/** A probe of the other voting members' health before a reboot. */
export interface QuorumProbe {
  readonly call: number;
  readonly voters: number;
  /**
   * Nodes that reported themselves healthy. Each is listed once, because a reply may arrive twice.
   */
  healthy: NodeIndex[];
}

/** The agent of another OS family than CoreOS, with what it has stored. */
export type UpdateAgent =
  | { readonly family: "fedora-coreos"; readonly state: zincati.ZincatiState }
  | { readonly family: "bottlerocket"; readonly state: bottlerocket.UpdaterState };

/** State of one host: its disk and its running processes. */
export interface HostState {
  readonly config: HostConfig;
  power: "off" | "booting" | "up";
  boots: number;
  /** The partition table, and the images in the slots. */
  slots: Slots;
  running: SlotName | null;
  /** Files that survive a reboot, by path. */
  files: Map<string, string>;
  /**
   * The host's etcd member since its first start: its data directory and, while it runs, its
   * memory.
   */
  member: EtcdState | null;
  systemd: SystemdState;
  daemons: Map<number, Daemon>;
  /** Units that are prevented from starting. */
  held: string[];
  etcd: EtcdProcess | null;
  fleet: FleetState | null;
  /** Preferences and partition state, which survive the process. */
  update: UpdateState;
  /** Whether update_engine or the agent runs. */
  updateRunning: boolean;
  locksmith: LocksmithState | null;
  cloudInit: CloudInitRun | null;
  /** Pending requests of local clients, by call number. */
  calls: Map<number, EtcdClientCall>;
  /** Clients that wait for a reply of the local member, by the member's request id. */
  clients: Map<number, MemberClient>;
  nextCall: number;
  /** Pending calls of fleetd to the lead engine, by call number. Absent if it makes none. */
  rpcs?: Map<number, number>;
  /** Index of the endpoint that clients behind a proxy try first. */
  endpoint: number;
  probe: QuorumProbe | null;
  /** The kind of shutdown in progress, or null. */
  halting: "reboot" | "power-off" | null;
  generator: Generator;
  /** The last error with which a daemon rejected its settings. Absent if none did. */
  rejectedSettings?: string;
  /** Operators have found the workload healthy since the boot. Absent if they never did. */
  isWorkloadHealthy?: boolean;
  /** Users that are logged in. Absent if nobody ever was since the boot. */
  sessions?: number;
  /** Units whose program was reported as not modelled. Absent if there is none. */
  notModelled?: Set<string>;
  /** The files that commands have left in /run and /tmp during this boot. Absent if there are none. */
  volatileFiles?: Set<string>;
  /** Services that matter and do nothing. Absent if there is none. */
  standIns?: readonly StandIn[];
  /** Container engines, programs of units and the balancer. Absent if `config.containers` is. */
  containers?: ContainerHost;
  /** Updates the host instead of update_engine. Absent on CoreOS. */
  agent?: UpdateAgent;
  /** How far the clock of etcd and fleet is behind the host's, because quiet time was skipped. Absent if none was. */
  slept?: Micros;
  /** How far the clock of fleet is behind that, because it has slept alone. Absent if it never did. */
  sleptAlone?: Micros;
  /** Absent if nobody has started an installation since the boot. */
  installer?: Installer;
  /** /run/reboot-required exists. Absent if it doesn't. */
  needsReboot?: true;
  /** What operators have changed of etcd: flags that take precedence over its unit's, and its release. Absent if nothing. */
  etcdSetup?: { readonly flags: Readonly<Record<string, string>>; readonly version?: string };
  /** Absent unless docker or podman has created a container for etcd. */
  etcdContainer?: EtcdContainer;
  /** The method of the reboot that is under way. Absent if it is an ordinary one that keeps nothing. */
  rebootMethod?: RebootMethod;
  /** By unit. Complete ones are on the disk. Absent if there never was one. */
  checkpoints?: Map<string, Checkpoint>;
  /** Absent until a daemon stores a value. */
  stores?: {
    /** What is on the disk, as JSON by program. */
    readonly durable: Map<string, string>;
    /** Oldest first. */
    pending: PendingStore[];
    lastToken: number;
  };
  /** On a host without `containers`: the programs that use systemctl. Absent if there was none since the boot. */
  scripts?: Programs;
  /** Absent if nothing is wrong with the host. */
  troubles?: Trouble[];
  /** Processes that have begun to hang since the boot, with the daemon that they were. Absent if none has. */
  hung?: { readonly pid: number; readonly daemon?: DaemonName }[];
  /** Packages that are published, but not installed. Absent if there is none. */
  packages?: PackageRelease[];
  /** Names of the parts of `config.bootSetup` that are lost. Absent if none was since the boot. */
  lostSetup?: string[];
}
