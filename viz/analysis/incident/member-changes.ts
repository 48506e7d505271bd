import type { Micros } from "../../../core/kernel/index.js";
import { textOf } from "../../../core/view/index.js";
import { facts, type Timeline } from "../timeline/index.js";

/** How many members of an etcd cluster run from a moment on. */
export interface MemberChange {
  readonly at: Micros;
  /** Voters that run. They may still not reach each other. */
  readonly alive: number;
  /** How many a quorum needs. */
  readonly needed: number;
  readonly voters: number;
}

/**
 * Returns all changes of what `membersAt` counts, in one pass over the log.
 *
 * @param cluster - its ID; "" for the only one
 */
export function memberChanges(timeline: Timeline, cluster: string): MemberChange[] {
  const voters = new Set<string>();
  const gone = new Set<string>();
  const hosts = new Map<string, string>();
  const clusters = new Map<string, string>();
  const running = new Set<string>();
  const changes = [...starts(timeline), ...membership(timeline)].sort((a, b) => a.at - b.at);
  const result: MemberChange[] = [];
  changes.forEach((change, i) => {
    const { at, host, kind, member } = change;
    if (kind === "runs") running.add(host);
    else if (kind === "stops") running.delete(host);
    else {
      if (kind === "etcd.started") {
        hosts.set(member, host);
        clusters.set(host, change.cluster);
      }
      if (cluster === "" || clusters.get(host) === cluster) {
        if (kind === "etcd.member-removed") gone.add(member);
        else if (!change.isLearner) voters.add(member);
      }
    }
    if (changes[i + 1]?.at === at) return;
    const names = [...voters].filter((id) => !gone.has(id)).map((id) => hosts.get(id) ?? id);
    const alive = names.filter((name) => running.has(name)).length;
    const last = result.at(-1);
    if (names.length === 0 || (last?.alive === alive && last.voters === names.length)) return;
    result.push({ at, alive, needed: Math.floor(names.length / 2) + 1, voters: names.length });
  });
  return result;
}

interface Change {
  readonly at: Micros;
  readonly host: string;
  readonly kind: string;
  readonly member: string;
  readonly cluster: string;
  readonly isLearner: boolean;
}

/** When the etcd of each host began to run, and when it stopped. */
function starts({ chronicle }: Timeline): Change[] {
  return chronicle.hosts.flatMap(({ name: host, roles }) =>
    roles.map(({ from: at, role }) => {
      const isRunning = role !== "down" && role !== "stopped" && role !== "none";
      const kind = isRunning ? "runs" : "stops";
      return { at, host, kind, member: "", cluster: "", isLearner: false };
    }),
  );
}

const KINDS = [
  "etcd.started",
  "etcd.member-added",
  "etcd.member-promoted",
  "etcd.member-removed",
] as const;

function membership(timeline: Timeline): Change[] {
  return [...facts(timeline, KINDS)].flatMap(({ at, data, fields, host, kind }) => {
    const [member, cluster] = [fields.member, textOf(data, "cluster")];
    // Some recordings don't name their members.
    return member === ""
      ? []
      : [{ at, host, kind, member, cluster, isLearner: data.learner === true }];
  });
}
