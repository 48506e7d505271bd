import type { Packet } from "../../core/host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import type { ClientReply, ClientRequest } from "../../core/models/etcd/index.js";

/** A reply that takes longer is recorded. */
const LATE: Micros = SECOND;

/** After so much time without the same failure, a new one is recorded again. */
const QUIET: Micros = 10 * SECOND;

/** Longest key in a fact, in characters. */
const KEY_MAX = 100;

const NO_REPLY: RequestFailure = { error: "no reply", code: "" };
const LATE_REPLY: RequestFailure = { error: "late reply", code: "" };
const CLOSED: RequestFailure = { error: "connection closed", code: "" };

/** The run, as far as requests from outside need it. */
interface Run {
  readonly at: Micros;
  name(node: NodeIndex): string;
  record(host: string, kind: string, data: unknown, cause: number | null): number;
  schedule(at: Micros, task: () => void): void;
}

/** A request without a reply yet. */
interface Pending {
  readonly node: NodeIndex;
  readonly since: Micros;
  readonly request: ClientRequest;
  readonly client: string;
  /** `seq` of its record. */
  readonly seq: number;
}

/** Why a request failed. */
interface RequestFailure {
  /** etcd's text, `no reply`, `late reply` or `connection closed`. */
  readonly error: string;
  /** gRPC code of etcd's error; "" for all others. */
  readonly code: string;
}

/** Equal failures of a member's clients, each within `QUIET` of the one before. */
interface Row extends RequestFailure {
  readonly host: string;
  /** `seq` of the fact about the first one. */
  readonly first: number;
  /** When the first request began. */
  readonly since: Micros;
  /** When the last request ended. */
  until: Micros;
  times: number;
}

/**
 * Records which requests of real clients to etcd members failed, and which got their reply late or never. Of equal failures
 * in a row only the first one is a fact, `request.failed`; when they are over, `request.repeated` has their number. So the
 * clients of a member cause at most two facts in ten seconds for each kind of error.
 */
export class OutsideRequests {
  readonly #run: Run;
  readonly #pending = new Map<number, Pending>();
  readonly #rows = new Map<string, Row>();

  constructor(run: Run) {
    this.#run = run;
  }

  /** Takes a packet from outside, before the member gets it. @param seq - of its record */
  sent(node: NodeIndex, packet: Packet, seq: number): void {
    if (packet.kind === "etcd-request") {
      const { call, request } = packet;
      // Packets in logs may have fields that hosts don't use.
      const client = "client" in packet ? String(packet.client) : "";
      this.#pending.set(call, { node, since: this.#run.at, request, client, seq });
    } else if (packet.kind === "etcd-cancel") {
      const pending = this.#take(packet.call);
      if (pending !== null && !isStream(pending.request)) this.#note(pending, NO_REPLY);
    }
  }

  /** Takes a reply of a member. */
  replied({ call, reply }: Extract<Packet, { readonly kind: "etcd-response" }>): void {
    const pending = this.#pending.get(call);
    if (pending === undefined) return;
    const isOpen = isStream(pending.request);
    if (reply.ok && isOpen) return;
    this.#pending.delete(call);
    const failure = failureOf(reply);
    if (failure !== null) this.#note(pending, failure);
    else if (!isOpen && this.#run.at - pending.since > LATE) this.#note(pending, LATE_REPLY);
  }

  /** Takes the end of a member's process, which closes its connections. */
  stopped(node: NodeIndex): void {
    for (const [call, pending] of this.#pending) {
      if (pending.node !== node) continue;
      this.#pending.delete(call);
      if (!isStream(pending.request)) this.#note(pending, CLOSED);
    }
  }

  /** Records what is still open when the run ends. */
  finish(): void {
    for (const pending of this.#pending.values()) {
      const isLate = this.#run.at - pending.since > LATE;
      if (isLate && !isStream(pending.request)) this.#note(pending, NO_REPLY);
    }
    this.#pending.clear();
    for (const row of this.#rows.values()) this.#end(row);
    this.#rows.clear();
  }

  #take(call: number): Pending | null {
    const pending = this.#pending.get(call) ?? null;
    this.#pending.delete(call);
    return pending;
  }

  #note({ node, since, request, client, seq }: Pending, failure: RequestFailure): void {
    const { at } = this.#run;
    const { error, code } = failure;
    const key = `${node} ${error}`;
    const row = this.#rows.get(key);
    if (row !== undefined) {
      row.until = at;
      row.times++;
      return;
    }
    const host = this.#run.name(node);
    const about = { client, op: request.op, key: keyOf(request), error, code, took: at - since };
    const first = this.#run.record(host, "request.failed", about, seq);
    this.#rows.set(key, { host, error, code, first, since, until: at, times: 1 });
    this.#endWhenQuiet(key, at + QUIET);
  }

  #endWhenQuiet(key: string, at: Micros): void {
    this.#run.schedule(at, () => {
      const row = this.#rows.get(key);
      if (row === undefined) return;
      if (row.until + QUIET > this.#run.at) return this.#endWhenQuiet(key, row.until + QUIET);
      this.#rows.delete(key);
      this.#end(row);
    });
  }

  #end({ host, error, code, first, since, until, times }: Row): void {
    if (times === 1) return;
    this.#run.record(host, "request.repeated", { error, code, times, since, until }, first);
  }
}

/** True if the client waits for events, however long that takes. */
function isStream({ op }: ClientRequest): boolean {
  return op === "watch-stream" || op === "watch";
}

/** The failure in a reply; null for success, and for a condition of the v2 API that did not hold (`Key not found`). */
function failureOf(reply: ClientReply): RequestFailure | null {
  if (reply.ok) return null;
  if ("unreachable" in reply) return { error: `connection ${reply.unreachable}`, code: "" };
  if ("code" in reply) return { error: reply.message, code: reply.code };
  return reply.status < 500 ? null : { error: `${reply.message} (${reply.cause})`, code: "" };
}

/** The first key or the lease of a request. */
function keyOf(request: ClientRequest): string {
  if (request.op === "kv-txn") {
    const [first] = [...request.compare, ...request.success, ...request.failure];
    if (first === undefined) return "";
    return "op" in first ? keyOf(first) : first.key.slice(0, KEY_MAX);
  }
  if ("key" in request) return request.key.slice(0, KEY_MAX);
  return request.op.startsWith("lease-") && "id" in request ? `lease ${request.id ?? ""}` : "";
}
