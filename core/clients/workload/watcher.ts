import type { Machine, Micros, Out } from "../../kernel/index.js";
import { unreachable } from "../../kernel/index.js";
import type { ClientReply, Revision, WatchResponse } from "../../models/etcd/index.js";
import { definite } from "./client.js";
import {
  type Endpoint,
  type Range,
  type WorkloadEffect,
  type WorkloadStimulus,
  widthOf,
  within,
} from "./events.js";
import type { Unknown, WatchRequest, WorkloadFact } from "./facts.js";
import { ALL_KEYS, keyName } from "./mix.js";
import type { StoreRequest } from "./request.js";

export interface WatcherConfig {
  readonly name: string;
  /** Members to use; one is drawn for each watch. */
  readonly members: readonly Endpoint[];
  readonly keys: number;
  /**
   * `record`: watches every key from revision 1, and continues after interruptions. `list`: lists all keys,
   * then watches from there, like Kubernetes. `revision`: watches some keys from a revision before or after
   * the last known one.
   */
  readonly from: "record" | "list" | "revision";
  /** For `revision`: the offset from the last known revision. */
  readonly offset: readonly [number, number];
  /** Duration of a watch; `record` never ends one. */
  readonly lasts: Range;
  /** Interval of progress requests. */
  readonly progressEvery: Micros;
  /** After this long without a message the connection counts as lost. */
  readonly patience: Micros;
  /** True: it reads nothing in every other `progressEvery`. */
  readonly stalls?: true;
}

/** The parameters drawn for one watch. */
interface WatchPlan {
  readonly to: Endpoint;
  readonly request: WatchRequest;
  readonly lasts: Micros;
}

export interface WatcherState {
  readonly config: WatcherConfig;
  running: boolean;
  /** Number of lists and streams so far. */
  calls: number;
  /** Watches have other identities than lists, whose outcome may be unknown. */
  identity: number;
  phase:
    | { readonly at: "rest" }
    | {
        readonly at: "listing";
        readonly call: number;
        readonly plan: WatchPlan;
        readonly until: Micros;
      }
    | {
        readonly at: "watching";
        readonly call: number;
        readonly plan: WatchPlan;
        /** When the client ends the watch. */
        readonly until: Micros | null;
        heard: Micros;
        /** Whether the client reads nothing at present. */
        blocked?: boolean;
      };
  /** The highest revision in any response. */
  revision: Revision;
  /** The revision from which a recorder continues. */
  next: Revision;
}

type WatcherOut = Out<WorkloadFact, WorkloadEffect>;

const TIMER = "progress";
const ALL = { key: "\0", rangeEnd: "\0" } as const;

/** One client of etcd's watches. It repeatedly opens a stream with one watch. */
export const watchClient: Machine<
  WatcherConfig,
  WatcherState,
  WorkloadStimulus,
  WorkloadFact,
  WorkloadEffect
> = {
  name: "watcher",
  create: (config) => ({
    config,
    running: false,
    calls: 0,
    identity: 1,
    phase: { at: "rest" },
    revision: 1,
    next: 1,
  }),
  step(state, stimulus, now, out) {
    switch (stimulus.kind) {
      case "start":
        state.running = true;
        choose(state, out);
        return;
      case "stop":
        // A recorder continues, so that it also sees the last changes.
        if (state.config.from !== "record") state.running = false;
        return;
      case "chosen":
        begin(state, stimulus.values, now, out);
        return;
      case "timer":
        tick(state, now, out);
        return;
      case "reply":
        receive(state, stimulus.call, stimulus.reply, now, out);
        return;
      default:
        unreachable(stimulus);
    }
  },
};

const nameOf = ({ config, identity }: WatcherState): string => `${config.name}.${identity}`;

function choose({ config, calls }: WatcherState, out: WatcherOut): void {
  const { members, keys, offset, lasts } = config;
  const [low, high] = offset;
  const bounds = [members.length, high - low + 1, widthOf(lasts), keys, 4];
  out.effects.push({ kind: "choose", id: calls + 1, bounds });
}

function begin(state: WatcherState, values: readonly number[], now: Micros, out: WatcherOut): void {
  const { config } = state;
  const [member = 0, offset = 0, length = 0, key = 0, shape = 0] = values;
  const to = config.members[member];
  if (to === undefined || state.phase.at !== "rest") return;
  const lasts = within(config.lasts, length);
  switch (config.from) {
    case "record":
      watch(
        state,
        { to, lasts, request: { ...ALL, startRevision: state.next, prevKv: true } },
        now,
        out,
      );
      return;
    case "revision": {
      const startRevision = Math.max(0, state.revision + config.offset[0] + offset);
      const range = shape === 0 ? { key: keyName(key) } : shape === 1 ? ALL : ALL_KEYS;
      // Only a response of several megabytes is split.
      const filter = shape === 2 ? { noDelete: true } : shape === 3 ? { fragment: true } : {};
      const request = { ...range, ...filter, startRevision, prevKv: shape % 2 === 1 };
      watch(state, { to, lasts, request }, now, out);
      return;
    }
    case "list":
      list(state, { to, lasts, request: { ...ALL_KEYS, prevKv: true } }, now, out);
      return;
    default:
      unreachable(config.from);
  }
}

function list(state: WatcherState, plan: WatchPlan, now: Micros, out: WatcherOut): void {
  const call = ++state.calls;
  const request: StoreRequest = { op: "kv-range", ...ALL_KEYS };
  const client = nameOf(state);
  state.phase = { at: "listing", call, plan, until: now + state.config.patience };
  out.facts.push({ kind: "client.invoked", client, call, member: plan.to.name, request });
  out.effects.push({ kind: "request", to: plan.to.node, call, request });
  arm(state, out);
}

function watch(state: WatcherState, plan: WatchPlan, now: Micros, out: WatcherOut): void {
  const { to, request, lasts } = plan;
  const call = ++state.calls;
  const until = state.config.from === "record" ? null : now + lasts;
  state.phase = { at: "watching", call, plan, until, heard: now };
  const client = nameOf(state);
  out.facts.push({ kind: "client.watching", client, watch: call, member: to.name, request });
  const stream = { kind: "request", to: to.node, call, request: { op: "watch-stream" } } as const;
  // Kubernetes gives up a member that has lost its leader, and so misses nothing for long.
  out.effects.push(state.config.from === "list" ? { ...stream, requireLeader: true } : stream);
  out.effects.push({ kind: "message", to: to.node, call, message: { type: "create", ...request } });
  arm(state, out);
}

function arm({ config }: WatcherState, out: WatcherOut): void {
  out.effects.push({ kind: "arm-timer", timer: TIMER, delay: config.progressEvery });
}

/** Checks the connection, ends the watch in time, and requests progress. */
function tick(state: WatcherState, now: Micros, out: WatcherOut): void {
  const { phase, config } = state;
  switch (phase.at) {
    case "rest":
      if (state.running) choose(state, out);
      return;
    case "listing":
      if (now >= phase.until) end(state, "timeout", true, out);
      else arm(state, out);
      return;
    case "watching": {
      const { plan, call } = phase;
      if (now - phase.heard >= config.patience) end(state, "timeout", true, out);
      else if (phase.until !== null && now >= phase.until) end(state, "left", true, out);
      else {
        const message = { type: "progress" } as const;
        out.effects.push({ kind: "message", to: plan.to.node, call, message });
        if (config.stalls === true) {
          phase.blocked = phase.blocked !== true;
          out.effects.push({ kind: "flow", to: plan.to.node, call, blocked: phase.blocked });
        }
        arm(state, out);
      }
      return;
    }
    default:
      unreachable(phase);
  }
}

function receive(
  state: WatcherState,
  call: number,
  reply: ClientReply,
  now: Micros,
  out: WatcherOut,
): void {
  const { phase } = state;
  if (phase.at === "rest" || phase.call !== call) return;
  const answer = definite(reply);
  if ("why" in answer) {
    end(state, answer.why, false, out);
    return;
  }
  const { response } = answer;
  if (!response.ok) {
    end(state, "unavailable", false, out);
    return;
  }
  const { revision } = response.header;
  state.revision = Math.max(state.revision, revision);
  if (phase.at === "listing") {
    const client = nameOf(state);
    out.facts.push({ kind: "client.returned", client, call, response });
    const request = { ...phase.plan.request, startRevision: revision + 1 };
    watch(state, { ...phase.plan, request }, now, out);
    return;
  }
  if (response.result.op !== "watch-response") return;
  phase.heard = now;
  recordResponse(state, call, response.result, revision, out);
}

function recordResponse(
  state: WatcherState,
  call: number,
  response: WatchResponse,
  revision: Revision,
  out: WatcherOut,
): void {
  const { created, canceled, compactRevision, fragment, events } = response;
  const client = nameOf(state);
  const what = { revision, created, canceled, compactRevision, fragment, events };
  out.facts.push({ kind: "client.watch-told", client, watch: call, told: what });
  // A revision may be split, and only complete ones can be skipped when the watch continues.
  if (!fragment) {
    for (const { kv } of events) state.next = Math.max(state.next, kv.modRevision + 1);
  }
  if (!canceled) return;
  state.next = Math.max(state.next, compactRevision);
  end(state, "canceled", true, out);
}

/** Ends the list or the watch. The next one begins at the next tick. */
function end(
  state: WatcherState,
  why: Unknown | "canceled" | "left",
  hangUp: boolean,
  out: WatcherOut,
): void {
  const { phase } = state;
  if (phase.at === "rest") return;
  const { call, plan } = phase;
  const client = nameOf(state);
  if (hangUp) out.effects.push({ kind: "hang-up", to: plan.to.node, call });
  if (phase.at === "watching") {
    out.facts.push({ kind: "client.watch-ended", client, watch: call, why });
  } else {
    const lost = why === "canceled" || why === "left" ? "unavailable" : why;
    out.facts.push({ kind: "client.unknown", client, call, why: lost, message: "" });
    state.identity++;
  }
  state.phase = { at: "rest" };
  arm(state, out);
}
