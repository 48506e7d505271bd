/** The copies of users' daemons over time: their states, their messages, and which step led to which. */
import { SECOND } from "../../../core/kernel/index.js";
import {
  compareNames,
  DaemonStates,
  type DaemonStep,
  daemonStepOf,
  nodeNames,
  textOf,
} from "../../../core/view/index.js";
import { type DaemonMessage, DaemonMessages } from "./daemon-messages.js";
import { facts, type LoggedFact } from "./facts.js";
import { Indexes } from "./indexes.js";
import { foldOf, type Severity, States } from "./states.js";
import type { Timeline } from "./timeline.js";

/** A copy of a daemon after a record. */
export interface CopyAt {
  readonly host: string;
  readonly program: string;
  readonly status: "running" | "paused" | "not running" | "down" | "not started";
  /** Undefined without a process. */
  readonly state: unknown;
}

/** Finding a state reads at most so many facts. */
const CHECKPOINT_DISTANCE = 256;

/** A message that was sent so shortly before the end of a log may still have been under way. */
const LAST_MOMENT = SECOND / 10;

interface Copy {
  readonly host: string;
  readonly program: string;
  /** Index of its first step. */
  readonly first: number;
  /** By the name of a timer, the step that has last set it. */
  readonly timers: Map<string, number>;
  /** The steps whose stores are not yet on the disk. */
  stores: number[];
}

class DaemonHistory {
  readonly messages: DaemonMessages;
  readonly #timeline: Timeline;
  readonly #steps = new Indexes();
  readonly #copies = new Map<string, Copy>();
  readonly #hosts = new Set<string>();
  /** By program, the fields of its state that a step other than the start has changed. */
  readonly #changing = new Map<string, Set<string>>();
  /** By step, the earlier step that has asked for its stimulus. */
  readonly #causes = new Map<number, number>();
  /** By step, the first step that it has led to. */
  readonly #effects = new Map<number, number>();
  readonly #downs = new States();
  readonly #pauses = new States();
  /** By the id of a fault that lasts, the host that it has paused. */
  readonly #paused = new Map<string, string>();
  readonly #latest = new DaemonStates();
  readonly #checkpoints: DaemonStates[] = [];
  readonly #checkpointIndexes = new Indexes();
  #added = 0;
  /** A frame asks several times. */
  #read: { readonly index: number; readonly states: DaemonStates } | null = null;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    this.messages = new DaemonMessages(timeline.store);
  }

  add(fact: LoggedFact): void {
    this.#latest.append(fact);
    if (++this.#added % CHECKPOINT_DISTANCE === 0) {
      this.#checkpoints.push(this.#latest.copy());
      this.#checkpointIndexes.push(fact.index);
    }
    if (fact.kind === "host.daemon-stepped") this.#addStep(fact);
    else if (fact.kind === "host.down") this.#downs.set(fact.host, fact, "down");
    else if (fact.kind === "host.up") this.#downs.set(fact.host, fact, "");
    else if (fact.kind === "fault.begin" && fact.fields.fault.kind === "pause") {
      const [host = ""] = nodeNames(this.#timeline.names, fact.fields.fault, "host");
      this.#paused.set(fact.fields.id, host);
      this.#pauses.set(host, fact, "paused");
    } else if (fact.kind === "fault.end") {
      const host = this.#paused.get(fact.fields.id);
      this.#paused.delete(fact.fields.id);
      if (host !== undefined && ![...this.#paused.values()].includes(host))
        this.#pauses.set(host, fact, "");
    }
  }

  #addStep(fact: LoggedFact): void {
    const { index, host } = fact;
    const step = daemonStepOf(fact.data);
    const { program } = step;
    const key = `${program} ${host}`;
    const copy: Copy = this.#copies.get(key) ?? {
      host,
      program,
      first: index,
      timers: new Map(),
      stores: [],
    };
    this.#copies.set(key, copy);
    this.#hosts.add(host);
    this.#steps.push(index);
    const cause = this.#takeStimulus(fact, step, copy);
    if (cause >= 0) this.#causes.set(index, cause);
    if (cause >= 0 && !this.#effects.has(cause)) this.#effects.set(cause, index);
    for (const [position, effect] of step.effects.entries()) {
      if (effect.kind === "send") this.messages.send(fact, effect, position);
      else if (effect.kind === "arm-timer") copy.timers.set(textOf(effect, "timer"), index);
      else if (effect.kind === "store") copy.stores.push(index);
    }
    // These two have the whole state.
    if (step.stimulus.kind === "start" || step.stimulus.kind === "continued") return;
    const changing = this.#changing.get(program) ?? new Set();
    this.#changing.set(program, changing);
    for (const { path } of step.changes) changing.add(String(path[0]));
  }

  /** Returns the step that has asked for a stimulus, or -1. */
  #takeStimulus(fact: LoggedFact, { stimulus }: DaemonStep, copy: Copy): number {
    if (stimulus.kind === "message") return this.messages.arrive(fact, stimulus).sent;
    if (stimulus.kind === "timer") return copy.timers.get(textOf(stimulus, "timer")) ?? -1;
    if (stimulus.kind === "stored") return copy.stores.shift() ?? -1;
    if (stimulus.kind === "start") copy.stores = [];
    return -1;
  }

  /** All copies that take a step anywhere in the log, by program and host. */
  copiesAt(index: number): CopyAt[] {
    const running = this.#statesAt(index).all;
    const states = new Map(
      running.map(({ program, host, state }) => [`${program} ${host}`, state]),
    );
    const copies = [...this.#copies].map(([key, { host, program, first }]): CopyAt => {
      const copy = { host, program, state: states.get(key) };
      if (states.has(key))
        return { ...copy, status: this.#pauses.of(host, index) ? "paused" : "running" };
      if (this.#downs.of(host, index)) return { ...copy, status: "down" };
      return { ...copy, status: index < first ? "not started" : "not running" };
    });
    return copies.sort(
      (a, b) => compareNames(a.program, b.program) || compareNames(a.host, b.host),
    );
  }

  #statesAt(index: number): DaemonStates {
    if (this.#read?.index === index) return this.#read.states;
    const place = this.#checkpointIndexes.countUpTo(index) - 1;
    const states = this.#checkpoints[place]?.copy() ?? new DaemonStates();
    const from = this.#checkpointIndexes.at(place) + 1;
    for (const fact of facts(this.#timeline, DaemonStates.KINDS, from, { until: index }))
      states.append(fact);
    this.#read = { index, states };
    return states;
  }

  /** Whether a field of a program's state keeps the value of its start, in all copies and in the whole log. */
  isConstant(program: string, field: string): boolean {
    return this.#changing.get(program)?.has(field) !== true;
  }

  /** The step at a record, or the one just before a claim or a violation that it has made; -1 if there is none. */
  stepAt(index: number): number {
    const { store } = this.#timeline;
    const step = this.#steps.before(index + 1);
    if (step < 0 || store.at(step) !== store.at(index)) return -1;
    const kind = store.kind(index);
    const isOwn = kind === "host.daemon-said" || this.#timeline.plugins.kinds.includes(kind);
    const isItsFact =
      (isOwn || kind === "host.daemon-threw") && store.host(index) === store.host(step);
    return step === index || isItsFact || kind === "invariant.violated" ? step : -1;
  }

  /** The step that sent a step's message, set its timer or began its store. For a claim, the step that made it. Else -1. */
  causeOf(index: number): number {
    const step = this.stepAt(index);
    return step === index ? (this.#causes.get(index) ?? -1) : step;
  }

  /** The first step that a step has led to, or -1. */
  effectOf(step: number): number {
    return this.#effects.get(step) ?? -1;
  }

  contentOf({ sent, effect, arrivals }: DaemonMessage): unknown {
    const step = daemonStepOf(this.#timeline.store.data(sent < 0 ? (arrivals[0] ?? -1) : sent));
    return (sent < 0 ? step.stimulus : step.effects[effect])?.message;
  }

  /** What has become of a message after a record. The whole log says whether it ever arrives. */
  fateOf({ to, sent, arrivals }: DaemonMessage, index: number): readonly [string, Severity] {
    const { store, header, duration } = this.#timeline;
    const count = arrivals.filter((arrival) => arrival <= index).length;
    if (count > 1) return [count === 2 ? "arrived twice" : `arrived ${count} times`, "warn"];
    if (count === 1) return ["arrived", "plain"];
    if (arrivals.length > 0) return ["on its way", "plain"];
    if (header.kind !== "run" && !this.#hosts.has(to)) return ["not recorded", "plain"];
    if (duration - store.at(sent) < LAST_MOMENT) return ["on its way", "plain"];
    return ["never arrived", "bad"];
  }
}

export const daemonHistoryOf = foldOf(
  [...DaemonStates.KINDS, "host.up", "fault.begin", "fault.end"],
  (timeline) => new DaemonHistory(timeline),
);
