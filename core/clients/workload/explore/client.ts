import type { Machine, Micros, Out } from "../../../kernel/index.js";
import { unreachable } from "../../../kernel/index.js";
import type { ClientReply, ClientRequest } from "../../../models/etcd/index.js";
import {
  type Endpoint,
  type Range,
  type WorkloadEffect,
  type WorkloadStimulus,
  widthOf,
  within,
} from "../events.js";
import { authRequestFor, type Login, loginAfter } from "./auth-requests.js";
import type { ExplorerFact } from "./facts.js";
import { createV2Knowledge, learnV2, type V2Knowledge, v2RequestFor } from "./v2-requests.js";
import {
  createV3Knowledge,
  learnV3,
  type V3Knowledge,
  v3RequestFor,
  watchesFor,
} from "./v3-requests.js";

/** The APIs that an explorer can use. `auth` is the v3 API with users and permissions that change. */
export const EXPLORED_APIS = ["v2", "v3", "auth"] as const;

export type ExploredApi = (typeof EXPLORED_APIS)[number];

export interface ExplorerConfig {
  readonly name: string;
  readonly api: ExploredApi;
  /** Members to use; one is drawn for each request. */
  readonly members: readonly Endpoint[];
  /** Pause between two requests. */
  readonly pause: Range;
  /** Timeout of a request. */
  readonly timeout: Micros;
}

/** State of a client that makes random requests of a whole API. */
export interface ExplorerState {
  readonly config: ExplorerConfig;
  running: boolean;
  /** Number of requests so far, which is also the number of the last one. */
  calls: number;
  /** The numbers drawn for the next request. */
  plan: readonly number[] | null;
  waiting: { readonly call: number; readonly to: Endpoint; readonly request: ClientRequest } | null;
  /** Members of the watches that are open, by call. */
  readonly watches: Map<number, Endpoint>;
  readonly known: { readonly v2: V2Knowledge; readonly v3: V3Knowledge };
  /** With `auth`: the user it is logged in as. */
  login: Login | null;
}

type ExplorerOut = Out<ExplorerFact, WorkloadEffect>;

const PATIENCE_TIMER = "patience";
const NEXT_TIMER = "next";
const PROGRESS_TIMER = "progress ";

/** The numbers that decide about a request, each below `CHOICE`. */
const CHOICES = 6;
const CHOICE = 5040;

/** How long a watch lasts: the shortest, and how much longer it may last. */
const WATCH_LASTS: Range = [200_000, 4_000_000];

/**
 * A client that makes random requests of a whole API, one at a time, while its watches stay open. Its facts say what
 * it requested and received. Checks compare them with a model of the API.
 */
export const explorerClient: Machine<
  ExplorerConfig,
  ExplorerState,
  WorkloadStimulus,
  ExplorerFact,
  WorkloadEffect
> = {
  name: "explorer",
  create: (config) => ({
    config,
    running: false,
    calls: 0,
    plan: null,
    waiting: null,
    watches: new Map(),
    known: { v2: createV2Knowledge(), v3: createV3Knowledge() },
    login: null,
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
        if (stimulus.timer === NEXT_TIMER) ask(state, out);
        else if (stimulus.timer === PATIENCE_TIMER) giveUp(state, out);
        else if (!stimulus.timer.startsWith(PROGRESS_TIMER)) {
          leave(state, Number(stimulus.timer), out);
        } else requestProgress(state, Number(stimulus.timer.slice(PROGRESS_TIMER.length)), out);
        return;
      case "chosen": {
        state.plan = stimulus.values;
        const delay = within(state.config.pause, stimulus.values[1] ?? 0);
        out.effects.push({ kind: "arm-timer", timer: NEXT_TIMER, delay });
        return;
      }
      case "reply":
        receive(state, stimulus.call, stimulus.reply, out);
        return;
      default:
        unreachable(stimulus);
    }
  },
};

/** Asks the world to draw the next request and the pause before it. */
function choose({ config, calls, running }: ExplorerState, out: ExplorerOut): void {
  if (!running) return;
  const { members, pause } = config;
  const bounds = [members.length, widthOf(pause), widthOf(WATCH_LASTS)];
  for (let i = 0; i < CHOICES; i++) bounds.push(CHOICE);
  out.effects.push({ kind: "choose", id: calls + 1, bounds });
}

function ask(state: ExplorerState, out: ExplorerOut): void {
  const { config, plan, waiting } = state;
  if (!state.running || plan === null || waiting !== null) return;
  state.plan = null;
  const [member = 0, , length = 0, ...choices] = plan;
  const to = config.members[member];
  if (to === undefined) return;
  const request = requestFor(state, choices);
  const call = ++state.calls;
  const messages = request.op === "watch-stream" ? watchesFor(choices, state.known.v3) : [];
  const { user, token } = state.login ?? {};
  out.facts.push({
    kind: "explorer.asked",
    client: config.name,
    call,
    member: to.name,
    request,
    ...(messages.length === 0 ? {} : { messages }),
    ...(user === undefined ? {} : { user }),
  });
  const login = token === undefined ? {} : { token };
  out.effects.push({ kind: "request", to: to.node, call, request, ...login });
  for (const message of messages) out.effects.push({ kind: "message", to: to.node, call, message });
  if (request.op === "watch" || request.op === "watch-stream") {
    state.watches.set(call, to);
    const delay = within(WATCH_LASTS, length);
    out.effects.push({ kind: "arm-timer", timer: String(call), delay });
    if (request.op === "watch-stream") {
      out.effects.push({ kind: "arm-timer", timer: PROGRESS_TIMER + call, delay: delay >> 1 });
    }
    choose(state, out);
    return;
  }
  state.waiting = { call, to, request };
  out.effects.push({ kind: "arm-timer", timer: PATIENCE_TIMER, delay: config.timeout });
}

function requestFor(
  { config: { api, name }, calls, known, login }: ExplorerState,
  choices: readonly number[],
): ClientRequest {
  const value = `${name}:${calls + 1}`;
  switch (api) {
    case "v2":
      return v2RequestFor(choices, known.v2, value);
    case "v3":
      return v3RequestFor(choices, known.v3, value);
    case "auth":
      return authRequestFor(choices, known.v3, login, calls, value);
  }
}

function giveUp(state: ExplorerState, out: ExplorerOut): void {
  const { waiting, config } = state;
  if (waiting === null) return;
  const { call, to } = waiting;
  state.waiting = null;
  out.effects.push({ kind: "hang-up", to: to.node, call });
  out.facts.push({ kind: "explorer.hung-up", client: config.name, call, why: "timeout" });
  choose(state, out);
}

/** Requests a progress notification for a stream. */
function requestProgress({ watches }: ExplorerState, call: number, out: ExplorerOut): void {
  const to = watches.get(call);
  if (to === undefined) return;
  out.effects.push({ kind: "message", to: to.node, call, message: { type: "progress" } });
}

/** Ends a watch. */
function leave(state: ExplorerState, call: number, out: ExplorerOut): void {
  const to = state.watches.get(call);
  if (to === undefined) return;
  state.watches.delete(call);
  out.effects.push({ kind: "hang-up", to: to.node, call });
  out.facts.push({
    kind: "explorer.hung-up",
    client: state.config.name,
    call,
    why: "left",
  });
}

function receive(state: ExplorerState, call: number, reply: ClientReply, out: ExplorerOut): void {
  const { waiting, config, known, watches } = state;
  const isWaiting = waiting?.call === call;
  if (!isWaiting && !watches.has(call)) return;
  out.facts.push({ kind: "explorer.told", client: config.name, call, reply });
  learnV2(known.v2, reply);
  learnV3(known.v3, reply);
  if (!isWaiting) return;
  state.waiting = null;
  state.login = loginAfter(state.login, waiting.request, reply);
  out.effects.push({ kind: "cancel-timer", timer: PATIENCE_TIMER });
  choose(state, out);
}
