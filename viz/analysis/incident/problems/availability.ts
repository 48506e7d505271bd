import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { raftIdOf } from "../../../../core/models/etcd/index.js";
import { type Fields, listOf, numberOf } from "../../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Timeline } from "../../timeline/index.js";

/** A fact of the kind `cluster.quorum` or `cluster.leader`. */
export type AvailabilityFact = Pick<
  LoggedFact<"cluster.quorum" | "cluster.leader">,
  "kind" | "at" | "data" | "fields"
>;

const KINDS = ["cluster.quorum", "cluster.leader"] as const;

const derived = cached(deriveAvailability);

/** Returns when clusters lost and regained their quorum or leader. Runs in format 1 have no such facts, so they are derived. */
export function availability(
  timeline: Timeline,
  kind: (typeof KINDS)[number],
): Iterable<AvailabilityFact> {
  const { header } = timeline;
  const isMissing =
    header.orrery === 1 && header.kind === "run" && facts(timeline, KINDS).next().done;
  if (isMissing !== true) return facts(timeline, [kind]);
  return derived(timeline).filter((fact) => fact.kind === kind);
}

/** The simulator reports only a longer time without a leader, because elections take less. */
const LEADERLESS_MIN: Micros = 10 * SECOND;

/**
 * Derives these facts from starts and stops of members, their configurations and roles, and partitions. As in the
 * simulator, a cluster has a quorum while one of its members reaches most of its voters in both directions.
 */
export function deriveAvailability(timeline: Timeline): AvailabilityFact[] {
  const members = new Members(timeline);
  const changes = new Map<string, AvailabilityFact[]>();
  const observe = (at: Micros): void => {
    for (const cluster of members.clusters()) {
      for (const kind of KINDS) {
        const is = members.has(kind, cluster) ? "held" : "lost";
        const before = changes.get(`${kind} ${cluster}`) ?? [];
        if (is === (before.at(-1)?.data.is ?? "lost")) continue;
        const fields = { is, since: at, cluster, members: members.of(cluster), leader: "" };
        before.push({ kind, at, data: fields, fields });
        changes.set(`${kind} ${cluster}`, before);
      }
    }
  };
  let now = 0;
  for (const fact of facts(timeline, SOURCES)) {
    // A member that starts repeats its old configurations in one moment.
    if (fact.at > now) observe(now);
    now = fact.at;
    members.apply(fact);
  }
  observe(now);
  // The formation of a cluster is no change. After it, losses and recoveries alternate.
  return [...changes.values()].flatMap(([, ...later]) =>
    later.filter(({ kind }, i) => {
      const [lost, held] = later.slice(i - (i % 2), i - (i % 2) + 2);
      const length = (held?.at ?? timeline.duration) - (lost?.at ?? 0);
      return kind === "cluster.quorum" || length >= LEADERLESS_MIN;
    }),
  );
}

const SOURCES = [
  "etcd.started",
  "etcd.stopped",
  "etcd.role",
  "raft.configuration-switched",
  "host.down",
  "fault.begin",
  "fault.end",
  "operator.action",
];

interface Member {
  readonly host: string;
  readonly id: number;
  readonly cluster: string;
  runs: boolean;
  leads: boolean;
  term: number;
  voters: readonly unknown[];
}

/** The etcd members of a run, and the partitions between them. */
class Members {
  readonly #timeline: Timeline;
  readonly #members = new Map<string, Member>();
  /** `by` is the ID of a fault, or "" for an operator. */
  #cuts: { readonly by: string; readonly sides: readonly (readonly string[])[] }[] = [];

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  apply({ kind, host, data, fields }: LoggedFact): void {
    const member = this.#members.get(host);
    if (kind === "etcd.started") {
      const [id, cluster] = [raftIdOf(fields.member), fields.cluster];
      this.#members.set(host, { host, id, cluster, runs: true, leads: false, term: 0, voters: [] });
    } else if (kind === "fault.begin") {
      const { fault } = fields;
      if (fault.kind === "partition") this.#cut(fields.id, fault);
    } else if (kind === "fault.end") this.#heal(fields.id);
    else if (kind === "operator.action") {
      if (fields.do === "partition") this.#cut("", data);
      else if (fields.do === "heal") this.#heal("");
    } else if (member === undefined) return;
    else if (kind === "etcd.role") {
      member.leads = fields.role === "leader";
      member.term = numberOf(data, "term");
    } else if (kind === "raft.configuration-switched") {
      member.voters = listOf(fields.config, "voters");
    } else member.runs = false;
  }

  clusters(): ReadonlySet<string> {
    return new Set([...this.#members.values()].map(({ cluster }) => cluster));
  }

  /** The hosts of a cluster's members, whether they run or not. */
  of(cluster: string): string[] {
    return [...this.#members.values()].flatMap((each) =>
      each.cluster === cluster ? each.host : [],
    );
  }

  has(kind: (typeof KINDS)[number], cluster: string): boolean {
    const running = [...this.#members.values()].filter(({ runs }) => runs);
    const isAnyEnough = kind === "cluster.quorum";
    return running.some((member) => {
      if (member.cluster !== cluster || !(isAnyEnough || member.leads)) return false;
      const reached = running
        .filter(
          ({ id, term }) => member.voters.includes(id) && (isAnyEnough || term <= member.term),
        )
        .filter((voter) => voter === member || !this.#isCut(member.host, voter.host));
      return new Set(reached.map(({ id }) => id)).size * 2 > member.voters.length;
    });
  }

  #isCut(one: string, other: string): boolean {
    return this.#cuts.some(({ sides }) =>
      sides.some((side, i) => side.includes(one) && sides[1 - i]?.includes(other)),
    );
  }

  /** Faults have the numbers of hosts, and actions their names. */
  #cut(by: string, partition: Fields): void {
    const { names } = this.#timeline;
    const name = (node: unknown) => (typeof node === "number" ? names.ofNode(node) : String(node));
    this.#cuts.push({ by, sides: ["from", "to"].map((key) => listOf(partition, key).map(name)) });
  }

  #heal(by: string): void {
    this.#cuts = this.#cuts.filter((cut) => cut.by !== by);
  }
}
