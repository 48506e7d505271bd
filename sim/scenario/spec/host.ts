import type { BootSetup, Family, PackageUpdates } from "../../../core/host/index.js";
import type { Bytes, Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { FirstBoot } from "../../../core/models/ignition/index.js";
import type { MethodSettings } from "../../../core/models/update/index.js";
import type { RebootGate } from "../policy/reboot-spec.js";
import type { Span } from "../values/span.js";

/** A host, as it is when the run starts. */
export interface HostSpec {
  readonly index: NodeIndex;
  readonly name: string;
  readonly group: string;
  /** Index into `zones`. */
  readonly zone: number;
  /** Private IPv4 address, unique. */
  readonly address: string;
  /** 32 lowercase hex digits. Hosts share one only if the scenario sets it for their group. */
  readonly machineId: string;
  /** False if the host does not exist until the timeline adds it. */
  readonly present: boolean;
  /** Whether the host is an etcd member from the start. */
  readonly member: boolean;
  readonly osVersion: string;
  /** Absent for CoreOS. */
  readonly osFamily?: Exclude<Family, "coreos">;
  /** `ID` of os-release. Absent for that of the family. */
  readonly osId?: string;
  /** Boots that a slot gets until it is marked good. Absent for those of the family. */
  readonly bootAttempts?: number;
  /** Whether a unit of the image marks every boot good. Absent for the default of the family. */
  readonly marksGood?: boolean;
  /** Time that a rollout's installation takes. Absent for the size of the release at the rate of the disk. */
  readonly install?: Span;
  /** Group of the host at the update service. */
  readonly updateGroup: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** Properties by which the scenario selects hosts. The hosts don't know them. Absent without any. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** IANA name of the host's time zone. Absent for UTC. */
  readonly timezone?: string | undefined;
  /** When the host releases its reboot lock. Absent for locksmith's way: soon after the boot. */
  readonly gate?: RebootGate | undefined;
  /** Absent if it reboots through its firmware and keeps nothing. */
  readonly reboot?: MethodSettings | undefined;
  /** User data: a cloud-config or a script; "" if there is none. */
  readonly cloudConfig: string;
  /** User data of the image's provider, applied first. */
  readonly oemConfig?: string;
  /** The one service of a minimal image, which has nothing else. Its boot takes a tenth of the steps. */
  readonly onlyUnit?: { readonly name: string; readonly content: string };
  /** What Ignition does at the first boot. Absent without a Butane or Ignition config. */
  readonly ignition?: FirstBoot;
  /** Time from power-on or reboot until systemd runs. */
  readonly boot: Span;
  readonly disk: DiskSpec;
  readonly clock: ClockSpec;
  /** Absent if no timer updates its packages. */
  readonly packageUpdates?: PackageUpdates;
  /** Absent if no restart of a unit harms its network. */
  readonly bootSetup?: readonly BootSetup[];
}

/** The disk of a host. */
export interface DiskSpec {
  /** Duration of one sync. */
  readonly fsync: Span;
  /** Write rate for OS images. */
  readonly bandwidth: Bytes;
}

/** The clock of a host. */
export interface ClockSpec {
  /** Host time minus simulated time when the run starts. */
  readonly offset: Span;
  /** Parts per million by which the clock is fast (positive) or slow (negative). */
  readonly driftPpm: Span;
  /** How often the host corrects its clock. Absent for never. */
  readonly sync?: Micros;
}
