import type {
  ClientReply,
  EtcdBug,
  EtcdConfig,
  V3Request,
  V3Response,
  WatchMessage,
} from "../../../../etcd/index.js";
import {
  type Bugs,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBetween,
} from "../../../../kernel/index.js";
import { Difference } from "../../difference.js";
import { TrialCluster, type TrialMember } from "./cluster.js";
import { PATIENCE } from "./explorers.js";

/** --heartbeat-interval of all members. An election timeout is ten times as long. */
export const TICK: Micros = 100 * MILLISECOND;

/** The most entries between two snapshots, plus those that a member keeps behind one. */
export const LOG_LENGTH_MAX = 25;

/** The deliberate bugs of the members. */
export type Mistakes = Pick<Partial<EtcdConfig>, "bugs"> & { readonly plantedBugs?: Bugs<EtcdBug> };

/** A reply without an error. */
export type Success = Extract<V3Response, { readonly ok: true }>;

/** Three running members for a test that goes step by step: its methods return when simulated time has passed. */
export class Stage {
  readonly cluster: TrialCluster;
  readonly #receivers = new Map<number, (reply: V3Response) => void>();
  #calls = 0;

  constructor(g: Generator, version: string, mistakes: Mistakes) {
    const names = ["etcd-1", "etcd-2", "etcd-3"];
    const settings = {
      ...mistakes,
      seed: nextBetween(g, 1, 1_000_000),
      clusterState: "new",
      initialCluster: names.map((name) => ({ name, peerUrls: [`http://${name}:2380`] })),
      version,
      tick: TICK,
      snapshotCount: nextBetween(g, 5, LOG_LENGTH_MAX - 5),
      catchUpEntries: nextBetween(g, 1, 5),
    } as const;
    const configs = names.map((name): EtcdConfig => ({ ...settings, name }));
    const links = { loss: 0, late: 0 };
    this.cluster = new TrialCluster(g, configs, links, {
      replied: (id, reply) => this.#receive(id, reply),
      stated: ({ name }, fact) => {
        if (fact.kind !== "etcd.stopped" || fact.panic !== true) return;
        throw new Difference(`${name} panics: ${fact.reason}`);
      },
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

  /** Sends a request without waiting. Returns its number. */
  send(member: TrialMember, request: V3Request, receive: (reply: V3Response) => void): number {
    const id = ++this.#calls;
    this.#receivers.set(id, receive);
    this.cluster.tell(member, { kind: "client-request", id, from: "app", request });
    return id;
  }

  /** Sends a message on the stream that request `id` has opened. */
  write(member: TrialMember, id: number, message: WatchMessage): void {
    this.cluster.tell(member, { kind: "client-message", id, message });
  }

  /** Sends a request that must succeed, and waits for its reply. */
  ask(member: TrialMember, request: V3Request): Success {
    let received: V3Response | undefined;
    this.send(member, request, (reply) => {
      received = reply;
    });
    const reply = this.#await(`${member.name} does not reply to ${request.op}`, () => received);
    if (reply.ok) return reply;
    throw new Difference(`${member.name} refuses ${request.op}: ${reply.message}`);
  }

  #receive(id: number, reply: ClientReply): void {
    if (!("status" in reply) && !("unreachable" in reply)) this.#receivers.get(id)?.(reply);
  }

  #await<T>(failure: string, look: () => T | undefined): T {
    const deadline = this.cluster.now + PATIENCE;
    this.cluster.runUntil(() => look() !== undefined || this.cluster.now > deadline);
    const found = look();
    if (found === undefined) throw new Difference(failure);
    return found;
  }
}
