import {
  type Machine,
  MINUTE,
  type Micros,
  type Out,
  SECOND,
  type TimerEffect,
  type TimerFired,
} from "../../kernel/index.js";
import type { EtcdCall, EtcdReplied, EtcdReply, V2Node } from "../etcd/index.js";
import { type Backend, parseBackend } from "./backend.js";

/** Settings of a confd. */
export interface ConfdConfig {
  /** Directory of the announcements. */
  readonly prefix: string;
  /** `-watch`: reacts to every change. Otherwise it polls every `interval`. */
  readonly watch: boolean;
  readonly interval: Micros;
}

export interface ConfdState {
  readonly config: ConfdConfig;
  /** The backends it last wrote. */
  backends: readonly Backend[];
  call: number;
  watch: number;
  nextCall: number;
}

export type ConfdStimulus = { readonly kind: "start" } | EtcdReplied | TimerFired;

export type ConfdEffect =
  | EtcdCall
  | TimerEffect
  /** Write the balancer's configuration and reload it. */
  | { readonly kind: "configure"; readonly backends: readonly Backend[] };

export type ConfdFact = {
  readonly kind: "balancer.backends";
  /** `host:port`, ordered by key. */
  readonly backends: readonly string[];
};

/** Pause after a failure (confd, processor.go). */
const RETRY: Micros = 2 * SECOND;
const PATIENCE: Micros = 5 * SECOND;

/** Simulated packets can get lost, unlike data in a TCP connection, so the watch is renewed regularly. */
const WATCH_AGAIN: Micros = MINUTE;

interface Step {
  readonly state: ConfdState;
  readonly out: Out<ConfdFact, ConfdEffect>;
}

/**
 * confd on etcd's v2 keys: keeps the backends of a balancer up to date with the keys in a directory. If the
 * keys cannot be read the backends stay, so the balancer works without etcd.
 */
export const confd: Machine<ConfdConfig, ConfdState, ConfdStimulus, ConfdFact, ConfdEffect> = {
  name: "balancer",
  create: (config) => ({ config, backends: [], call: 0, watch: 0, nextCall: 1 }),
  step(state, stimulus, _now, out) {
    const step: Step = { state, out };
    if (stimulus.kind !== "etcd-reply") read(step);
    else if (stimulus.id === state.watch) watched(step, stimulus.reply);
    else if (stimulus.id === state.call) came(step, stimulus.reply);
  },
};

function read(step: Step): void {
  const { state } = step;
  const key = state.config.prefix;
  state.call = call(step, { op: "get", key, recursive: true, sorted: true }, PATIENCE);
}

function came(step: Step, reply: EtcdReply): void {
  const { state, out } = step;
  const { watch, interval } = state.config;
  if (!reply.ok) {
    out.effects.push({ kind: "arm-timer", timer: "read", delay: watch ? RETRY : interval });
    return;
  }
  const backends = leavesOf(reply.node).flatMap(({ key, value }) => {
    const backend = parseBackend(key, value ?? "");
    return backend === null ? [] : [backend];
  });
  const shown = backends.map(show);
  if (shown.join() !== state.backends.map(show).join()) {
    state.backends = backends;
    out.facts.push({ kind: "balancer.backends", backends: shown });
    out.effects.push({ kind: "configure", backends });
  }
  if (watch) awaitChange(step, reply.etcdIndex + 1);
  else out.effects.push({ kind: "arm-timer", timer: "read", delay: interval });
}

function awaitChange(step: Step, waitIndex: number): void {
  const key = step.state.config.prefix;
  step.state.watch = call(step, { op: "watch", key, recursive: true, waitIndex }, WATCH_AGAIN);
}

/** After a change or a broken watch the keys are read again. */
function watched(step: Step, reply: EtcdReply): void {
  const { state, out } = step;
  state.watch = 0;
  const timedOut = "unreachable" in reply && reply.unreachable === "timeout";
  if (reply.ok || timedOut || ("errorCode" in reply && reply.errorCode === 401)) read(step);
  else out.effects.push({ kind: "arm-timer", timer: "read", delay: RETRY });
}

function call(step: Step, request: EtcdCall["request"], timeout: Micros): number {
  const id = step.state.nextCall++;
  step.out.effects.push({ kind: "etcd-call", id, request, timeout });
  return id;
}

function leavesOf(node: V2Node): V2Node[] {
  return node.dir === true ? (node.nodes ?? []).flatMap(leavesOf) : [node];
}

function show({ host, port }: Backend): string {
  return `${host}:${port}`;
}
