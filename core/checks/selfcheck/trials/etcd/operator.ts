import type { ExploredApi } from "../../../../clients/workload/index.js";
import {
  type Generator,
  MILLISECOND,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../../kernel/index.js";
import type {
  ClientReply,
  ClientRequest,
  LeaseId,
  V3Response,
} from "../../../../models/etcd/index.js";
import { Difference } from "../difference.js";
import type { TrialCluster, TrialMember } from "./cluster.js";
import { PATIENCE } from "./explorers.js";

/** More leases than a leader revokes at once. */
const MANY_LEASES = 40;

/** More changes than a member remembers for v2 watches. */
const MANY_CHANGES = 1_010;

/** Eight such values don't fit into one message of a watch. */
const LARGE_VALUE = "x".repeat(80_000);

/** Does what explorers don't: much at once, and changes of the cluster. */
export class Operator {
  readonly #g: Generator;
  readonly #cluster: TrialCluster;
  readonly #replies = new Map<number, (reply: ClientReply) => void>();
  readonly #granted = new Set<LeaseId>();
  #calls = 0;

  constructor(g: Generator, cluster: TrialCluster) {
    this.#g = g;
    this.#cluster = cluster;
  }

  /** Does something every few seconds, without a login. */
  start(api: ExploredApi): void {
    if (api === "v2") this.#later(() => this.#changeMuch());
    if (api === "v3") this.#later(() => this.#act());
  }

  reply(id: number, reply: ClientReply): void {
    const receive = this.#replies.get(id);
    this.#replies.delete(id);
    receive?.(reply);
  }

  #later(run: () => void): void {
    this.#cluster.later(nextBetween(this.#g, 1, 5_000) * MILLISECOND, run);
  }

  #act(): void {
    const g = this.#g;
    const member = pick(g, this.#cluster.members);
    switch (nextBelow(g, 6)) {
      case 0:
        for (let i = 0; i < MANY_LEASES; i++) this.#grant(member, 2);
        break;
      case 1:
        this.#grant(member, 100);
        this.#grantAgain(member);
        break;
      case 2:
        this.#moveLeader();
        break;
      case 3:
        this.#addLearner(member);
        break;
      case 4:
        this.#ask(member, { op: "defragment" }, () => {});
        break;
      default:
        for (let i = 0; i < 8; i++) {
          this.#ask(member, { op: "kv-put", key: `c${i}`, value: LARGE_VALUE }, () => {});
        }
    }
    this.#later(() => this.#act());
  }

  /** Lets the member choose the ID. */
  #grant(member: TrialMember, ttl: number): void {
    this.#ask(member, { op: "lease-grant", ttl }, (reply) => {
      if (!reply.ok) {
        if (!reply.message.includes("already exists")) return;
        throw new Difference("a member chooses the ID of another lease");
      }
      const id = reply.result.op === "lease-grant" ? reply.result.id : "";
      if (this.#granted.has(id)) throw new Difference(`lease ${id} is granted twice`);
      this.#granted.add(id);
    });
  }

  #grantAgain(member: TrialMember): void {
    const id = "0000000000000077";
    const request = { op: "lease-grant", id, ttl: 1_000_000 } as const;
    this.#ask(member, request, () => {
      this.#ask(member, request, (reply) => {
        if (reply.ok) throw new Difference("a lease is granted although its ID is in use");
      });
    });
  }

  #moveLeader(): void {
    const { members } = this.#cluster;
    const leader = members.find(({ state }) => state.run?.node.role === "leader");
    const to = pick(this.#g, members).state.run?.memberId;
    if (leader === undefined || to === undefined) return;
    this.#ask(leader, { op: "move-leader", to }, () => {});
  }

  /** Adds a learner that never runs, so that it can't become a voter. */
  #addLearner(member: TrialMember): void {
    const peerUrls = ["http://absent:2380"];
    this.#ask(member, { op: "member-add", peerUrls, learner: true }, (added) => {
      const id = added.ok && "member" in added.result ? added.result.member?.id : undefined;
      if (id === undefined) return;
      this.#ask(member, { op: "member-promote", member: id }, (promoted) => {
        if (promoted.ok) throw new Difference("a learner without any data became a voter");
        this.#ask(member, { op: "member-remove", member: id }, () => {});
      });
    });
  }

  #changeMuch(): void {
    const [member] = this.#cluster.members;
    if (member === undefined || nextBelow(this.#g, 2) === 0) return;
    for (let i = 0; i < MANY_CHANGES; i++) {
      this.#send(member, { op: "put", key: "/much", value: String(i) });
    }
  }

  /** Sends a request. A member that runs must reply to it in time. */
  #ask(member: TrialMember, request: ClientRequest, receive: (reply: V3Response) => void): void {
    const { life } = member;
    const id = this.#send(member, request);
    if (id === null) return;
    this.#replies.set(id, (reply) => {
      if (!("status" in reply) && !("unreachable" in reply)) receive(reply);
    });
    this.#cluster.later(PATIENCE, () => {
      if (!this.#replies.delete(id) || member.life !== life) return;
      throw new Difference(
        `${member.name} does not reply to ${request.op} within ${PATIENCE / SECOND} s`,
      );
    });
  }

  #send(member: TrialMember, request: ClientRequest): number | null {
    if (member.state.run === null) return null;
    const id = ++this.#calls;
    const from = "operator";
    this.#cluster.later(MILLISECOND, () => {
      if (member.state.run !== null) {
        this.#cluster.tell(member, { kind: "client-request", id, from, request });
      }
    });
    return id;
  }
}
