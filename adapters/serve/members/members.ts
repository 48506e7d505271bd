import type { Packet } from "../../../core/host/index.js";
import type { Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { ClientReply } from "../../../core/models/etcd/index.js";
import { NONE } from "../../../core/models/raft/index.js";
import {
  type Address,
  acceptSocket,
  CLIENT_PORT,
  type EtcdServers,
  type Frame,
  type Listener,
} from "../../../sim/programs/net/index.js";
import type { Process, ProgramRun } from "../../../sim/programs/runtime/index.js";
import { type MemberCall, type MemberPort, memberHttpServer } from "../../protocols/etcd/index.js";
import { serveGrpc } from "./grpc-member.js";
import { factOf, isWrite } from "./member-facts.js";

/** The client port of one process of etcd. */
interface Member {
  readonly owner: Process;
  readonly grpc: Listener<Frame>;
  readonly http: Listener<Buffer>;
}

/** Serves the members of a run to programs, with the services that `orrery serve` has. */
export class Members implements EtcdServers {
  readonly #run: ProgramRun;
  readonly #close: (server: Process) => void;
  readonly #members = new Map<NodeIndex, Member>();
  readonly #calls = new Map<number, (reply: ClientReply) => void>();
  #lastCall = 0;

  /** @param close - closes the connections of a member whose process has ended */
  constructor(run: ProgramRun, close: (server: Process) => void) {
    this.#run = run;
    this.#close = close;
  }

  /** The member that listens at an address; null if there is none. */
  at({ node, port }: Address): Member | null {
    if (port !== CLIENT_PORT || !this.#isServing(node)) return null;
    return this.#members.getOrInsertComputed(node, () => this.#start(node));
  }

  replied(call: number, reply: ClientReply): void {
    this.#calls.get(call)?.(reply);
  }

  /** Takes the end of a member's process. Its last replies leave first. */
  stopped(node: NodeIndex): void {
    const member = this.#members.get(node);
    if (member === undefined) return;
    this.#members.delete(node);
    member.owner.enter(() => this.#close(member.owner));
  }

  #isServing(node: NodeIndex): boolean {
    const host = this.#run.simulation.hosts[node];
    return host?.power === "up" && host.etcd?.serving === true && host.member?.run != null;
  }

  #start(node: NodeIndex): Member {
    const owner = this.#run.daemon(node);
    const member: Member = {
      owner,
      grpc: {
        owner,
        accept: (end) => serveGrpc(end, (client, sent) => this.#port(member, client, sent)),
      },
      http: {
        owner,
        accept: (end) => {
          const port = this.#port(member, end.peer?.owner ?? owner, null);
          const server = memberHttpServer(port, { access: { origins: ["*"] } });
          return acceptSocket(end, { allowHalfOpen: true }, (socket) => {
            server.emit("connection", socket);
          });
        },
      },
    };
    return member;
  }

  /** A member as one client sees it. @param sent - when the client made its call, if that is known */
  #port(member: Member, client: Process, sent: Micros | null): MemberPort {
    const run = this.#run;
    const server = member.owner;
    const { node } = server;
    const state: MemberPort["state"] = () =>
      this.#members.get(node) === member && this.#isServing(node)
        ? (run.simulation.hosts[node]?.member ?? null)
        : null;
    const send = (packet: Packet): void => {
      if (state() !== null) run.send(node, packet);
    };
    const ask: MemberPort["ask"] = (request, options, onReply): MemberCall => {
      const call = ++this.#lastCall;
      const isStream = request.op === "watch-stream" || request.op === "watch";
      const about = { unit: client.unit, member: server.host, sent: sent ?? run.at };
      let isWanted = true;
      this.#calls.set(call, (reply) => {
        if (!isStream || !reply.ok) this.#calls.delete(call);
        const fact = factOf(request, reply);
        if (fact !== null) run.record(client.host, fact.kind, { ...about, ...fact.data });
        if (isWanted) server.enter(() => isWanted && onReply(reply));
      });
      const named = { ...options, client: client.host };
      send({ kind: "etcd-request", call, request, ...named });
      return {
        say: (message) => send({ kind: "etcd-message", call, message }),
        flow: (blocked) => send({ kind: "etcd-flow", call, blocked }),
        hangUp: () => {
          isWanted = false;
          // A member with a leader has proposed the write already. Its reply shows whether it was applied.
          if (isWrite(request) && (state()?.run?.node.lead ?? NONE) !== NONE) return;
          if (this.#calls.delete(call)) send({ kind: "etcd-cancel", call });
        },
      };
    };
    return {
      state,
      ask,
      reachable: (urls) => urls,
      every: (span, task) => {
        const timer = setInterval(task, span / 1000);
        return { stop: () => clearInterval(timer) };
      },
    };
  }
}
