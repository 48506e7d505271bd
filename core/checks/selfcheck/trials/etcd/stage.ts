import {
  type Bugs,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBetween,
  pick,
} from "../../../../kernel/index.js";
import {
  type ClientReply,
  type ClientRequest,
  type EtcdBug,
  type EtcdConfig,
  etcd,
  type Member,
  reconfigureEtcd,
  type V3Request,
  type V3Response,
  type WatchMessage,
} from "../../../../models/etcd/index.js";
import { Difference } from "../difference.js";
import { TrialCluster, type TrialMember } from "./cluster.js";
import { PATIENCE } from "./explorers.js";

/** --heartbeat-interval of all members. An election timeout is ten times as long. */
export const TICK: Micros = 100 * MILLISECOND;

/** The most entries between two snapshots, plus those that a member keeps behind one. */
export const LOG_LENGTH_MAX = 25;

/** The range of all keys. */
export const ALL_KEYS = { key: "\0", rangeEnd: "\0" } as const;

/** The deliberate bugs of the members. */
export type Mistakes = Pick<Partial<EtcdConfig>, "bugs"> & { readonly plantedBugs?: Bugs<EtcdBug> };

/** A reply without an error. */
export type Success = Extract<V3Response, { readonly ok: true }>;

/** The ID of a member, as 16 hex digits; "" unless it runs. */
export const idOf = ({ state }: TrialMember): string => state.run?.memberId ?? "";

/** Three running members for a test that goes step by step: its methods return when simulated time has passed. */
export class Stage {
  readonly cluster: TrialCluster;
  readonly #receivers = new Map<number, (reply: ClientReply) => void>();
  readonly #settings: Omit<EtcdConfig, "name">;
  #calls = 0;

  constructor(g: Generator, given: Partial<EtcdConfig>) {
    const names = ["etcd-1", "etcd-2", "etcd-3"];
    this.#settings = {
      seed: nextBetween(g, 1, 1_000_000),
      clusterState: "new",
      initialCluster: names.map((name) => ({ name, peerUrls: [`http://${name}:2380`] })),
      tick: TICK,
      snapshotCount: nextBetween(g, 5, LOG_LENGTH_MAX - 5),
      catchUpEntries: nextBetween(g, 1, 5),
      ...given,
    };
    const configs = names.map((name): EtcdConfig => ({ ...this.#settings, name }));
    const links = { loss: 0, late: 0 };
    this.cluster = new TrialCluster(g, configs, links, {
      replied: (id, reply) => this.#receivers.get(id)?.(reply),
      stated: () => {},
      applied: () => {},
    });
    for (const member of this.members) this.cluster.start(member);
    this.awaitService();
  }

  get members(): readonly TrialMember[] {
    return this.cluster.members;
  }

  /** Waits until a member leads, and returns it. */
  awaitLeader(): TrialMember {
    return this.#await("no member becomes the leader", () =>
      this.members.find(({ state }) => state.run?.node.role === "leader"),
    );
  }

  /** Waits until all members serve clients, and follow the same leader. */
  awaitService(): void {
    this.#await("the members don't all serve clients", () => {
      const lead = this.members[0]?.state.run?.node.lead ?? 0;
      const serves = ({ state: { run } }: TrialMember) => run?.ready && run.node.lead === lead;
      return lead !== 0 && this.members.every(serves) ? true : undefined;
    });
  }

  /** Lets time pass. */
  wait(time: Micros): void {
    let isOver = false;
    this.cluster.later(time, () => {
      isOver = true;
    });
    this.cluster.runUntil(() => isOver);
  }

  /** Sends a v3 request without waiting. Returns its number. */
  send(member: TrialMember, request: V3Request, receive: (reply: V3Response) => void): number {
    return this.call(member, request, (reply) => {
      if (!("status" in reply) && !("unreachable" in reply)) receive(reply);
    });
  }

  /** Sends a message on the stream that request `id` has opened. */
  write(member: TrialMember, id: number, message: WatchMessage): void {
    this.cluster.tell(member, { kind: "client-message", id, message });
  }

  /** Sends a request of either API, and waits for its first reply. */
  attempt(member: TrialMember, request: ClientRequest): ClientReply {
    let received: ClientReply | undefined;
    this.call(member, request, (reply) => {
      received ??= reply;
    });
    return this.#await(`${member.name} does not reply to ${request.op}`, () => received);
  }

  /** Sends a request that must succeed, and waits for its reply. */
  ask(member: TrialMember, request: V3Request): Success {
    const reply = this.attempt(member, request);
    if (reply.ok && "result" in reply) return reply;
    throw new Difference(`${member.name} refuses ${request.op}: ${JSON.stringify(reply)}`);
  }

  /** The revision, keys and leases of a member, as text. */
  contentsOf(member: TrialMember): string {
    const keys = this.ask(member, { op: "kv-range", ...ALL_KEYS });
    const leases = this.ask(member, { op: "lease-list" }).result;
    const ids = leases.op === "lease-list" ? [...leases.leases].sort() : [];
    const kvs = keys.result.op === "kv-range" ? keys.result.kvs : [];
    const rows = kvs.map(({ key, value, modRevision }) => `${key}=${value} of ${modRevision}`);
    return `revision ${keys.header.revision}, keys [${rows.join(", ")}] and leases [${ids.join(", ")}]`;
  }

  /** The members of the cluster, as one of them lists them. */
  membersKnownTo(member: TrialMember): readonly Member[] {
    const { result } = this.ask(member, { op: "member-list", linearizable: true });
    return result.op === "member-list" ? result.members : [];
  }

  /** Starts a stopped member with other settings. With `restore` it gets a new disk. */
  startWith(member: TrialMember, changes: Partial<EtcdConfig>): void {
    const config = { ...this.#settings, name: member.name, ...changes };
    member.state = config.restore ? etcd.create(config) : reconfigureEtcd(member.state, config);
    this.cluster.start(member);
  }

  /** Returns one of the members that don't lead. */
  follower(g: Generator): TrialMember {
    const leader = this.awaitLeader();
    const followers = this.members.filter((member) => member !== leader);
    return pick(g, followers);
  }

  /** Asks the leader to hand over to another member, without waiting. */
  moveLeader(g: Generator): void {
    const to = idOf(this.follower(g));
    this.send(this.awaitLeader(), { op: "move-leader", to }, () => {});
  }

  /** Sends a request of either API without waiting. Returns its number. */
  call(member: TrialMember, request: ClientRequest, receive: (reply: ClientReply) => void): number {
    const id = ++this.#calls;
    this.#receivers.set(id, receive);
    this.cluster.tell(member, { kind: "client-request", id, from: "app", request });
    return id;
  }

  #await<T>(failure: string, look: () => T | undefined): T {
    const deadline = this.cluster.now + PATIENCE;
    this.cluster.runUntil(() => look() !== undefined || this.cluster.now > deadline);
    const found = look();
    if (found === undefined) throw new Difference(failure);
    return found;
  }
}
