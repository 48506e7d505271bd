import { quoteWord } from "../../models/shell/index.js";
import { isNewer, quorumOf } from "../../rules/policy/index.js";
import { type Wait, waitCause } from "../../rules/waits/index.js";
import { groupBy } from "../../text/words/index.js";
import { holdsLock } from "./facts.js";
import { nodeWarnings, type SurveyedNode } from "./node.js";
import { updateVerdict } from "./rollout-trace.js";
import {
  armedSlot,
  downloadedSlot,
  type HostReading,
  type HostStatus,
  isAnswering,
  type LockStatus,
} from "./status.js";
import { unreadUpdates } from "./unread.js";
import { failedVersion, hostWarnings, type Warning } from "./warnings.js";

/**
 * `unknown`: the host answers, but its slots could not be read. `behind`: other hosts of its OS run a newer version. `updating`:
 * a rollout is changing it. `interrupted`: its update has stopped halfway, and has not failed.
 */
export type HostState =
  | "silent"
  | "stopping"
  | "installing"
  | "updating"
  | "interrupted"
  | "waiting"
  | "failed"
  | "unknown"
  | "behind"
  | "idle";

export interface SurveyedHost {
  /** The name of the host in the inventory. */
  readonly name: string;
  /** Its state in one word. */
  readonly state: HostState;
  /** One sentence on why it is in this state; "" if there is nothing to say. */
  readonly why: string;
  /** What was read; null if the host did not answer. */
  readonly status: HostStatus | null;
  /** Absent unless Kubernetes was asked. */
  readonly kubernetes?: SurveyedNode;
}

/** An etcd cluster, as its members on the hosts describe it. */
export interface SurveyedCluster {
  /** The ID of the cluster. */
  readonly id: string;
  /** Null if no member could say. */
  readonly voters: number | null;
  /** Hosts whose voting members answer. A member that several names reach is listed under the first. */
  readonly answering: readonly string[];
  /** Those of them that are behind or cannot read, and count as failed. Absent if there is none. */
  readonly troubled?: readonly string[];
  /** Such as `NOSPACE`. Absent if there is none. */
  readonly alarms?: readonly string[];
  /** The leader; null if none is known. */
  readonly leader: string | null;
  /** How many more members may fail; negative without a quorum, and 0 during an alarm. Null if some members were not asked. */
  readonly margin: number | null;
}

/** What one look at all hosts shows. */
export interface Survey {
  /** `unknown`: there is no warning, but a host is silent or could not be read whole. */
  readonly verdict: "ok" | "warning" | "unknown";
  /** Each host that was asked. */
  readonly hosts: readonly SurveyedHost[];
  /** The etcd clusters that have members on these hosts. */
  readonly clusters: readonly SurveyedCluster[];
  /** With the names of hosts as holders, where they are known. */
  readonly locks: readonly LockStatus[];
  /** What needs attention. */
  readonly warnings: readonly Warning[];
}

export interface SurveyOptions {
  /** Locks that no host can read, as kured's. */
  readonly locks?: readonly LockStatus[];
  /** Whether the readings are of only a part of the hosts. */
  readonly isPartial?: boolean;
  /** By the names of hosts. */
  readonly nodes?: ReadonlyMap<string, SurveyedNode> | undefined;
}

/** Says what each host waits for, and warns of what will hurt later. */
export function survey(readings: readonly HostReading[], options: SurveyOptions = {}): Survey {
  const statuses = readings.flatMap(({ status }) => status ?? []);
  const silent = readings.flatMap(({ name, status }) => (status === null ? name : []));
  const names = new Map(statuses.map(({ machineId, name }) => [machineId, name]));
  const seen = [...statuses.flatMap(({ lock }) => lock ?? []), ...(options.locks ?? [])];
  const locks = [...groupBy(seen, lockName)]
    .map(([, same]) => same.reduce((a, b) => (b.revision > a.revision ? b : a)))
    .map((lock) => ({ ...lock, holders: lock.holders.map((id) => names.get(id) ?? id) }));
  const clusters = clustersOf(statuses, silent);
  const warnings = [
    ...clusters.flatMap(clusterWarnings),
    ...clusters.flatMap(alarmWarnings),
    ...locks.flatMap((lock) => lockWarnings(lock, statuses, silent, options.isPartial ?? false)),
    ...hostWarnings(statuses),
    ...nodeWarnings(options.nodes ?? new Map()),
  ];
  const newest = new Map(
    [...groupBy(statuses, ({ os }) => os)].map(([os, same]) => [
      os,
      same.map(({ version }) => version).reduce((a, b) => (isNewer(b, a) ? b : a)),
    ]),
  );
  const hosts = readings.map((reading): SurveyedHost => {
    const { name, status } = reading;
    const [state, why] =
      status === null
        ? (["silent", reading.error] as const)
        : stateOf(status, newest.get(status.os) ?? "", locks);
    const kubernetes = options.nodes?.get(name);
    return { name, state, why, status, ...(kubernetes && { kubernetes }) };
  });
  const isWarned = warnings.some(({ kind }) => kind !== "unknown");
  const isUnknown = silent.length > 0 || warnings.length > 0;
  const verdict = isWarned ? "warning" : isUnknown ? "unknown" : "ok";
  return { verdict, hosts, clusters, locks, warnings };
}

const lockName = ({ kind, group }: LockStatus): string => `${kind} ${group}`;

function stateOf(
  status: HostStatus,
  newest: string,
  locks: readonly LockStatus[],
): readonly [HostState, string] {
  const { needsReboot, installError } = status;
  if (status.phase === "stopping") return ["stopping", "it is shutting down"];
  if (status.isInstalling) return ["installing", "it is writing an update"];
  const update = updateVerdict(status);
  if (update !== null && update.state !== "returned") return [update.state, update.why];
  if (needsReboot)
    return ["waiting", `${purposeOf(status)}; ${waitCause(rebootWait(status, locks))}`];
  if (installError !== "") return ["failed", "its last installation failed"];
  if (update !== null) return ["idle", update.why];
  const failed = failedVersion(status);
  if (failed !== null && status.slots.some(({ isUntried }) => isUntried)) {
    return ["interrupted", `${failed} was installed and withdrawn, and has never been booted`];
  }
  if (failed !== null) return ["failed", `it went back from ${failed}`];
  const unread = unreadUpdates(status);
  if (unread !== undefined) return ["unknown", unread];
  const download = downloadedSlot(status);
  if (download !== undefined) {
    const release = download.version ?? download.name;
    return ["idle", `${release} is only downloaded, and a reboot would discard it`];
  }
  if (status.system === "packages" || !isNewer(newest, status.version)) {
    return ["idle", ""];
  }
  return ["behind", `others run ${newest}; ${waitCause(updateWait(status))}`];
}

/** Agents that install nothing. */
const REBOOTERS: readonly string[] = [
  "locksmithd",
  "kured",
  "fluo",
  "sysupdate-reboot",
  "rebootmgr",
  "orrery-reboot",
];

function updateWait({ agents }: HostStatus): Wait {
  const updater = agents.find(({ name }) => !REBOOTERS.includes(name));
  if (updater === undefined) return { rule: "no-updater" };
  const { name: agent, state, trouble } = updater;
  if (trouble !== undefined) return { rule: "agent-state", agent, state: trouble };
  return { rule: state === "disabled" ? "updater-disabled" : "no-update", agent };
}

function purposeOf(status: HostStatus): string {
  const next = armedSlot(status) ?? status.slots.find((s) => s.state === "trying" && !s.isBooted);
  if (next !== undefined) return `needs a reboot into ${next.version ?? next.name}`;
  return `needs a reboot${status.rebootFor === undefined ? "" : ` for ${status.rebootFor}`}`;
}

function rebootWait(status: HostStatus, locks: readonly LockStatus[]): Wait {
  const own = status.lock === undefined ? "" : lockName(status.lock);
  const agent =
    status.agents.find(({ reboots }) => reboots) ??
    status.agents.find(({ name }) => REBOOTERS.includes(name) || name === "zincati");
  if (agent === undefined) {
    const [timer] = status.unknownTimers ?? [];
    if (timer === undefined) return { rule: "no-rebooter" };
    return { rule: "agent-state", agent: timer, state: "Orrery does not know what it does" };
  }
  if (!agent.reboots)
    return { rule: "agent-state", agent: agent.name, state: agent.trouble ?? agent.state };
  const lock = locks.find((one) =>
    agent.name === "kured"
      ? one.kind === "kured"
      : agent.strategy === "etcd-lock" && lockName(one) === own,
  );
  if (lock?.holders.includes(status.name) || holdsLock(status)) return { rule: "has-lock" };
  if (lock !== undefined && lock.holders.length >= lock.max) {
    return lock.max === 0 ? { rule: "lock-closed" } : { rule: "lock-held", holders: lock.holders };
  }
  if (agent.window !== undefined)
    return { rule: "agent-window", agent: agent.name, window: agent.window };
  if (agent.strategy === "etcd-lock" && lock === undefined) return { rule: "lock-unreadable" };
  if (agent.state !== "active")
    return { rule: "agent-state", agent: agent.name, state: agent.state };
  return lock === undefined && agent.name === "kured"
    ? { rule: "lock-unknown" }
    : { rule: "next-attempt", agent: agent.name };
}

function clustersOf(statuses: readonly HostStatus[], silent: readonly string[]): SurveyedCluster[] {
  const all = statuses.flatMap(({ name, etcd, machineId, bootId }) =>
    etcd === null
      ? []
      : { name, key: etcd.id ? `${etcd.cluster} ${etcd.id}` : `${machineId} ${bootId}`, ...etcd },
  );
  const members = [...groupBy(all, ({ key }) => key)].flatMap(([, [first]]) => first ?? []);
  const down = members.filter(({ role }) => role === "down").map(({ name }) => name);
  const clusters = [...groupBy(members.filter(isAnswering), ({ cluster = "" }) => cluster)];
  if (clusters.length === 0 && down.length > 0) {
    return [{ id: "", voters: null, answering: [], leader: null, margin: null }];
  }
  return clusters.map(([id, own]) => {
    const voters = own.find((member) => member.voters !== null)?.voters ?? null;
    const voting = own.filter(({ role }) => role !== "learner");
    const answering = voting.map(({ name }) => name);
    const troubled = voting.filter(({ trouble }) => trouble !== undefined).map(({ name }) => name);
    const alarms = [...new Set(own.flatMap((member) => member.alarms ?? []))].sort();
    const [leader] = own.filter(({ role }) => role === "leader").sort((a, b) => b.term - a.term);
    const followed = own.find(({ role }) => role !== "no-leader");
    const named = followed?.members?.find((member) => member.id === followed.leader)?.name;
    // A voter that was not heard counts as failed only if a host that is down or silent can be the one.
    const out = new Set([...down, ...silent]);
    const isAllAsked = voters !== null && voters - answering.length <= out.size;
    const hasLeader = followed !== undefined;
    const working = voting.filter(
      ({ role, trouble }) => trouble === undefined && !(hasLeader && role === "no-leader"),
    );
    const spare = isAllAsked ? working.length - quorumOf(voters) : null;
    const margin = alarms.length > 0 ? Math.min(spare ?? 0, 0) : spare;
    const elsewhere = followed === undefined ? null : (named ?? "a member on another host");
    return {
      id,
      voters,
      answering,
      leader: leader?.name ?? elsewhere,
      margin,
      ...(troubled.length > 0 && { troubled }),
      ...(alarms.length > 0 && { alarms }),
    };
  });
}

/** What each alarm does, and what ends it (etcd's guides on maintenance and on data corruption). */
const ALARMS: Readonly<Record<string, string>> = {
  NOSPACE: "it refuses writes. Compact and defragment it, then run `etcdctl alarm disarm`",
  CORRUPT: "it refuses reads and writes. Replace the member that `etcdctl alarm list` names",
};

function alarmWarnings({ alarms = [] }: SurveyedCluster): Warning[] {
  return alarms.map((alarm) => {
    const text = `etcd has the alarm ${alarm}: ${ALARMS[alarm] ?? "see `etcdctl alarm list`"}`;
    return { kind: "alarm", hosts: [], text };
  });
}

function clusterWarnings({
  voters,
  answering,
  troubled = [],
  alarms,
  leader,
  margin,
}: SurveyedCluster): Warning[] {
  const useless = troubled.length === 0 ? "" : `, and ${troubled.length} of them cannot read`;
  const count = `${answering.length} of ${voters} members answer${useless}`;
  // A leader steps down only an election timeout after it has lost its quorum.
  if ((margin ?? 0) < 0 && (leader === null || troubled.includes(leader))) {
    return [{ kind: "no-quorum", hosts: [], text: `etcd has no quorum: ${count}` }];
  }
  if (leader === null)
    return [{ kind: "no-leader", hosts: [], text: "no member of etcd knows a leader" }];
  // A single member never has a margin, and an alarm has its own warning.
  if (margin === null || margin > 0 || voters === 1 || alarms !== undefined) return [];
  const text = `etcd may lose its quorum with the next reboot of a member: ${count}`;
  return [{ kind: "no-margin", hosts: [], text }];
}

function lockWarnings(
  lock: LockStatus,
  statuses: readonly HostStatus[],
  silent: readonly string[],
  isPartial: boolean,
): Warning[] {
  const { kind, holders, max } = lock;
  const gone = holders.filter((holder) => !statuses.some(({ name }) => name === holder));
  const warnings = gone.map((holder): Warning => {
    const unlock =
      kind === "locksmith" ? `locksmithctl unlock ${quoteWord(holder)}` : "remove its annotation";
    const who = silent.includes(holder)
      ? "which is silent"
      : isPartial || (kind === "locksmith" && silent.length > 0)
        ? "which is none of the hosts that answered"
        : "which is none of these hosts";
    const text = `${kind}'s lock is held by ${holder}, ${who}. If it is gone: ${unlock}`;
    return { kind: "lock-holder-gone", hosts: [], text };
  });
  if (holders.length <= max) return warnings;
  const text = `${kind}'s lock has ${holders.length} holders, and a maximum of ${max}`;
  return [...warnings, { kind: "lock-overfull", hosts: [], text }];
}
