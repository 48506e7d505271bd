import type { HostState } from "../../../../host/index.js";
import { MILLISECOND, type Micros, type NodeIndex, SECOND } from "../../../../kernel/index.js";
import type { EtcdState, Running } from "../../../../models/etcd/index.js";
import type { LogIndex } from "../../../../models/raft/index.js";
import { defineCheck } from "../check.js";
import { Calm } from "./calm.js";

/** etcd's ReqTimeout is this long and two election timeouts. Members look for late requests twice a second. */
const REQUEST_TIMEOUT: Micros = 5 * SECOND;
const NOTICED_WITHIN: Micros = 1500 * MILLISECOND;

/** Requests from before an election may still fail for a while. */
const SERVES_AFTER = 3 * SECOND;

/** etcd misses a leader after three election timeouts, and looks once in each. */
const LEADER_MISSED_AFTER = 6;

/** Snapshots may be late by as many entries, because writing one takes time. */
const SNAPSHOT_SLACK = 500;

/** Checks what a member does by itself, whoever uses it. */
export const etcdDutiesCheck = defineCheck({
  invariants: {
    "etcd-serves-when-calm": "without disturbance a member does not call itself unavailable",
    "etcd-request-timeout": "a member gives up a request when its timeout has passed",
    "etcd-leader-required":
      "a member without a leader ends the watches of clients that require one",
    "etcd-log-length":
      "a member writes a snapshot every --snapshot-count entries, and keeps as many entries behind it as its settings say",
    "etcd-members-known":
      "members publish their names and client URLs, and agree on the version of the cluster",
  },
  situations: {},
  create(hosts, { violate }) {
    const calm = new Calm();
    /** The entries that a member lacked when it started or got a snapshot. */
    const lacking = new Float64Array(hosts.length);
    /** The last snapshot of each member. */
    const snapshots = new Float64Array(hosts.length);
    /** Whether a member was compared with the others since the last disturbance. */
    const isCompared = hosts.map(() => false);
    /** What each member's clock showed, by its next task, when it lost its leader; 0 while it has one. */
    const leaderless = new Float64Array(hosts.length);

    /** The time of each member's next task when a request first seemed overdue; 0 if none does. */
    const suspected = new Float64Array(hosts.length);
    /** The hosts whose clocks a fault has stepped, by its ID. */
    const stepped = new Map<number, NodeIndex>();

    const noteStep = (id: number): void => {
      const node = stepped.get(id);
      if (node !== undefined) leaderless[node] = 0;
    };

    const noteSnapshot = (node: NodeIndex, index: LogIndex): void => {
      snapshots[node] = index;
      lacking[node] = hosts[node]?.member?.run?.node.log.storage.compactedIndex ?? 0;
    };

    return {
      on: {
        ...calm.on,
        "fault.begin"(fact, place) {
          calm.on["fault.begin"]?.(fact, place);
          const { kind, host } = fact.fault;
          if (kind === "clock-step" && host !== undefined) stepped.set(fact.id, host);
          noteStep(fact.id);
        },
        "fault.end"(fact, place) {
          calm.on["fault.end"]?.(fact, place);
          noteStep(fact.id);
        },
        "etcd.role"({ lead }, { node, at }) {
          calm.disturb(at);
          if (lead !== "") leaderless[node] = 0;
          else leaderless[node] ||= hosts[node]?.member?.run?.nextDue ?? 0;
        },
        "etcd.started"(_fact, { node, at }) {
          calm.disturb(at);
          leaderless[node] = 0;
          noteSnapshot(node, hosts[node]?.member?.disk.durable.snapshot?.index ?? 0);
        },
        "etcd.restored": ({ index }, { node }) => noteSnapshot(node, index),
        "client.unknown"({ client, message }, { at }) {
          // Clients may ask learners, which serve only few requests. A request between members may be lost.
          if (message === "" || /learner|timed out/.test(message)) return;
          // etcd is right to refuse a request beyond --max-request-bytes.
          if (/too large|larger than max/.test(message)) return;
          if (/space exceeded/.test(message) && hosts.some(hasAlarm)) return;
          if (calm.lasts(at) < SERVES_AFTER) return;
          const running = runningMembers(hosts);
          if (!hosts.every(({ member }) => member === null || isServed(member.run, running)))
            return;
          violate("etcd-serves-when-calm", `${client} got the error "${message}"`, []);
        },
        "etcd.snapshot"({ index }, { node }) {
          const member = hosts[node]?.member;
          const kept = member?.run?.node.log.storage.compactedIndex;
          if (kept === undefined || member === undefined || member === null) return;
          const since = index - (snapshots[node] ?? 0);
          snapshots[node] = index;
          if (since <= member.config.snapshotCount) {
            const detail = `it wrote a snapshot at ${index}, only ${since} entries after the last one`;
            violate("etcd-log-length", detail, [node]);
          }
          const expected = Math.max(lacking[node] ?? 0, index - member.config.catchUpEntries, 0);
          if (kept === expected) return;
          const detail = `after a snapshot at ${index} its log begins after ${kept}, not ${expected}`;
          violate("etcd-log-length", detail, [node]);
        },
      },
      everySecond(at) {
        const running = runningMembers(hosts);
        for (let node = 0; node < hosts.length; node++) {
          const member = hosts[node]?.member ?? null;
          const run = member?.run ?? null;
          if (member === null || run === null) continue;
          const late = run.stores.applied.index - run.snapshotIndex - SNAPSHOT_SLACK;
          if (late > 2 * member.config.snapshotCount) {
            const detail = `its last snapshot is at ${run.snapshotIndex}, its store at ${run.stores.applied.index}`;
            violate("etcd-log-length", detail, [node]);
          }
          const overdue = overdueRequest(member, run);
          // After a step of its clock, the time of the next task is wrong until the member has run its tasks again.
          if (overdue === null) suspected[node] = 0;
          else if (suspected[node] === 0) suspected[node] = run.nextDue;
          else if (suspected[node] !== run.nextDue)
            violate("etcd-request-timeout", overdue, [node]);
          const since = leaderless[node] ?? 0;
          if (since > 0 && run.nextDue - since > LEADER_MISSED_AFTER * electionTimeoutOf(member)) {
            const kept = [...run.watches.streams.values()].some((one) => one.caller.requireLeader);
            if (kept) violate("etcd-leader-required", "it still serves such a watch", [node]);
          }
          // Two of the messages with which a member publishes its name may be lost one after the other.
          if (calm.lasts(at) <= 2 * timeoutOf(member) + SECOND) isCompared[node] = false;
          else if (!isCompared[node] && isServed(run, running)) {
            isCompared[node] = true;
            const detail = run.ready ? unknownMember(run, hosts) : "it does not serve clients";
            const wrong = detail ?? wrongVersion(member, run);
            if (wrong !== null) violate("etcd-members-known", wrong, [node]);
          }
        }
      },
    };
  },
});

/** The timeout of a member's requests. */
function timeoutOf(member: EtcdState): Micros {
  return REQUEST_TIMEOUT + 2 * electionTimeoutOf(member);
}

function electionTimeoutOf({ config }: EtcdState): Micros {
  return config.electionTicks * config.tick;
}

/** The IDs of all members that run. */
function runningMembers(hosts: readonly HostState[]): ReadonlySet<string> {
  const running = new Set<string>();
  for (const { member } of hosts) {
    if (member !== null && member.run !== null) running.add(member.run.memberId);
  }
  return running;
}

function hasAlarm({ member }: HostState): boolean {
  return (member?.run?.stores.alarms.size ?? 0) > 0;
}

/** Whether a member knows a leader, and most voters run: etcd before 3.4 may keep a leader without a quorum. */
function isServed(run: Running | null, running: ReadonlySet<string>): boolean {
  if (run === null || run.node.lead === 0) return false;
  let balance = 0;
  for (const { id, learner } of run.stores.membership.members.values()) {
    if (!learner) balance += running.has(id) ? 1 : -1;
  }
  return balance > 0;
}

/**
 * Finds a request that waits although its timeout has passed. The member's clock shows about the time of its next task,
 * which stands still while its host is paused.
 */
function overdueRequest(member: EtcdState, run: Running): string | null {
  const { requests, reads, leaseCalls, transfer, nextDue } = run;
  const latest = nextDue - timeoutOf(member) - NOTICED_WITHIN;
  const round = reads.current?.index === null ? reads.current : null;
  const [request] = requests.values();
  if (transfer !== null && transfer.deadline < nextDue - NOTICED_WITHIN) {
    return "an operator still waits for a new leader, although the timeout has passed";
  }
  const passed = [...leaseCalls.passed.values()];
  if (passed.some(({ deadline }) => deadline < nextDue - NOTICED_WITHIN)) {
    return "a call about a lease still waits for the leader, although its timeout has passed";
  }
  if ((request?.since ?? latest) >= latest && (round?.since ?? latest) >= latest) return null;
  return "a request still waits, although its timeout has passed";
}

/** Finds a member that runs, but that another one does not know by its name and client URLs. */
function unknownMember({ clusterId, stores }: Running, hosts: readonly HostState[]): string | null {
  for (const { member } of hosts) {
    const run = member?.run ?? null;
    if (member === null || run?.clusterId !== clusterId || !run.ready) continue;
    const { name, clientUrls } = member.config;
    const known = stores.membership.members.get(run.memberId);
    if (known === undefined || known.name !== name) return `it does not know the name of ${name}`;
    if (known.clientUrls.join() !== clientUrls.join()) {
      return `it does not know the client URLs of ${name}`;
    }
  }
  return null;
}

/** Compares the version of the cluster with that of a member, unless somebody downgrades it. */
function wrongVersion({ config }: EtcdState, { stores }: Running): string | null {
  const { clusterVersion, downgradeTarget } = stores;
  const expected = `${config.version.split(".").slice(0, 2).join(".")}.0`;
  // Among members of several releases, the version of the cluster may be older than this one.
  const mayDiffer = downgradeTarget !== "" || config.publishesVersion === true;
  if (mayDiffer || clusterVersion === expected) return null;
  return `the cluster has version "${clusterVersion}", but its members ${expected}`;
}
