import type { Bytes, Machine, Micros, Out } from "../../kernel/index.js";
import { unreachable } from "../../kernel/index.js";
import type { ClientReply, KeyValue, V3Response, V3Result } from "../../models/etcd/index.js";
import {
  type Endpoint,
  type Range,
  type WorkloadEffect,
  type WorkloadStimulus,
  widthOf,
  within,
} from "./events.js";
import type { Unknown, WorkloadFact } from "./facts.js";
import { type Choice, type Knowledge, type Mix, OFFSETS, requestFor, weightOf } from "./mix.js";
import { REFUSED, type StoreRequest } from "./request.js";

export interface ClientConfig {
  readonly name: string;
  /** Members to use; one is drawn for each request. */
  readonly members: readonly Endpoint[];
  readonly mix: Mix;
  /** Number of keys that all clients share. */
  readonly keys: number;
  /** Pause between two requests. */
  readonly pause: Range;
  /** Timeout of a request. */
  readonly timeout: Micros;
  /** Least size of the values that it writes. Default: a few bytes. */
  readonly valueBytes?: Bytes;
}

/** State of a client of etcd's KV and Lease services. */
export interface ClientState {
  readonly config: ClientConfig;
  running: boolean;
  /** Increases after a request with an unknown outcome, because the client then continues as a new one. */
  identity: number;
  /** Number of requests so far, which is also the number of the last one. */
  calls: number;
  /** The request after the pause; null until it is drawn. */
  plan: { readonly choice: Choice; readonly to: Endpoint } | null;
  /** The request in progress. */
  waiting: { readonly call: number; readonly to: Endpoint; readonly request: StoreRequest } | null;
  known: Knowledge;
}

type ClientOut = Out<WorkloadFact, WorkloadEffect>;

const PATIENCE_TIMER = "patience";
const NEXT_TIMER = "next";

/**
 * One client of a workload, with one request at a time and pauses in between. Its world draws each request
 * and its member. A request may still take effect after a timeout, or after an error that says nothing about
 * its effect; the client then continues under a new identity.
 */
export const trafficClient: Machine<
  ClientConfig,
  ClientState,
  WorkloadStimulus,
  WorkloadFact,
  WorkloadEffect
> = {
  name: "client",
  create: (config) => ({
    config,
    running: false,
    identity: 1,
    calls: 0,
    plan: null,
    waiting: null,
    known: { revision: 1, keys: new Map(), lease: "" },
  }),
  step(state, stimulus, _now, out) {
    switch (stimulus.kind) {
      case "start":
        state.running = true;
        choose(state, out);
        return;
      case "stop":
        state.running = false;
        return;
      case "timer":
        if (stimulus.timer === PATIENCE_TIMER) giveUp(state, out);
        else if (state.running) ask(state, out);
        return;
      case "chosen":
        plan(state, stimulus.values, out);
        return;
      case "reply":
        if (state.waiting?.call === stimulus.call) receive(state, stimulus.reply, out);
        return;
      default:
        unreachable(stimulus);
    }
  },
};

const identityOf = ({ config, identity }: ClientState): string => `${config.name}.${identity}`;

/** Asks the world to draw the next request and the pause before it. */
function choose({ config, calls }: ClientState, out: ClientOut): void {
  const { mix, keys, members, pause } = config;
  const bounds = [weightOf(mix), keys, keys, OFFSETS, members.length, widthOf(pause)];
  out.effects.push({ kind: "choose", id: calls + 1, bounds });
}

function plan(state: ClientState, values: readonly number[], out: ClientOut): void {
  const { members, pause } = state.config;
  const [op = 0, key = 0, other = 0, offset = 0, member = 0, length = 0] = values;
  const to = members[member];
  if (to === undefined) return;
  state.plan = { choice: { op, key, other, offset }, to };
  out.effects.push({ kind: "arm-timer", timer: NEXT_TIMER, delay: within(pause, length) });
}

function ask(state: ClientState, out: ClientOut): void {
  const { config, known, plan: planned } = state;
  if (planned === null || state.waiting !== null) return;
  state.plan = null;
  const { choice, to } = planned;
  const call = ++state.calls;
  const value = `${config.name}:${call}`.padEnd(config.valueBytes ?? 0, ".");
  const request = requestFor(config.mix, config.keys, choice, known, value);
  state.waiting = { call, to, request };
  const client = identityOf(state);
  out.facts.push({ kind: "client.invoked", client, call, member: to.name, request });
  out.effects.push({ kind: "request", to: to.node, call, request });
  out.effects.push({ kind: "arm-timer", timer: PATIENCE_TIMER, delay: config.timeout });
}

function giveUp(state: ClientState, out: ClientOut): void {
  const { waiting } = state;
  if (waiting === null) return;
  out.effects.push({ kind: "hang-up", to: waiting.to.node, call: waiting.call });
  lose(state, "timeout", "", out);
}

function lose(state: ClientState, why: Unknown, message: string, out: ClientOut): void {
  const { waiting } = state;
  if (waiting === null) return;
  const client = identityOf(state);
  out.facts.push({ kind: "client.unknown", client, call: waiting.call, why, message });
  state.identity++;
  // The lease may no longer exist.
  if (waiting.request.op === "lease-revoke") state.known.lease = "";
  goOn(state, out);
}

function receive(state: ClientState, reply: ClientReply, out: ClientOut): void {
  const { waiting } = state;
  if (waiting === null) return;
  out.effects.push({ kind: "cancel-timer", timer: PATIENCE_TIMER });
  const answer = definite(reply);
  if ("why" in answer) {
    lose(state, answer.why, answer.message, out);
    return;
  }
  const client = identityOf(state);
  const { response } = answer;
  out.facts.push({ kind: "client.returned", client, call: waiting.call, response });
  learn(state.known, waiting.request, response);
  goOn(state, out);
}

/** Completes a request and plans the next one. */
function goOn(state: ClientState, out: ClientOut): void {
  state.waiting = null;
  if (state.running) choose(state, out);
}

/** Errors that depend only on the content of the store, so the request had no effect. */
const REFUSALS: ReadonlySet<string> = new Set(Object.values(REFUSED));

/** The result of a request, or the reason why its outcome is unknown. */
export function definite(
  reply: ClientReply,
): { readonly response: V3Response } | { readonly why: Unknown; readonly message: string } {
  if ("unreachable" in reply) {
    const why = reply.unreachable === "refused" ? "connection refused" : "connection closed";
    return { why, message: "" };
  }
  if ("header" in reply) return { response: reply };
  if ("code" in reply) {
    if (REFUSALS.has(reply.message)) return { response: reply };
    return { why: "unavailable", message: reply.message };
  }
  return { why: "unavailable", message: "not an answer of the v3 API" };
}

function learn(known: Knowledge, request: StoreRequest, response: V3Response): void {
  if (!response.ok) {
    // Another client revoked the lease, or it has expired, so a new one is needed.
    if (response.code === "NotFound") known.lease = "";
    return;
  }
  known.revision = Math.max(known.revision, response.header.revision);
  if (request.op === "lease-revoke") known.lease = "";
  for (const kv of keysIn(response.result)) known.keys.set(kv.key, kv);
  if (response.result.op === "lease-grant") known.lease = response.result.id;
  if (response.result.op === "lease-keep-alive" && response.result.ttl === 0) known.lease = "";
}

/** Keys in the result of a read, also within a transaction. */
function keysIn(result: V3Result): readonly KeyValue[] {
  if (result.op === "kv-range") return result.kvs;
  return result.op === "kv-txn" ? result.responses.flatMap((response) => keysIn(response)) : [];
}
