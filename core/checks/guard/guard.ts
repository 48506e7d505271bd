import type { AnyDaemon, AnyEffect, AnyStimulus, DaemonFact } from "../../host/index.js";
import type { Out } from "../../kernel/index.js";
import { changesBetween, snapshotOf } from "../../view/index.js";
import { checkPlain, JsonCopier, Mistake } from "./plain-data.js";

/** The state of a guarded daemon. `error` is that of `create`, which is reported when the daemon starts. */
type Guarded = { readonly own: unknown } | { readonly error: string };

/**
 * What a log has of each step. `counted` gives it a number but no content, so that a run of a search numbers its records as the
 * run that is logged.
 */
export type StepRecords = "counted" | "whole";

export interface GuardOptions {
  /** If a plugin has these, each fact needs one. Otherwise its facts are recorded as `host.daemon-said`. */
  readonly sentences?: Readonly<Record<string, string>> | undefined;
  /** The hosts to which it may send. */
  readonly peers: readonly string[];
  readonly steps: StepRecords;
  /** After its first steps, the state is checked only in one of so many. Default: 1. */
  readonly checksStateEvery?: number;
  /** Shifts those steps, so that other runs check the others. Default: 0. */
  readonly checkOffset?: number;
  /** Called after each step up to the first that has worked: one that changed the state, said something, or had an effect beyond its own process. */
  readonly onStep?: ((hasWorked: boolean) => void) | undefined;
}

/** A daemon that only has these effects shows nothing to a peer or a property. */
const IDLE_EFFECTS: readonly AnyEffect["kind"][] = ["arm-timer", "cancel-timer", "ready"];

/** A message must fit into one datagram of UDP, with the name of its sender. */
export const MESSAGE_BYTES_MAX = 64_000;

/** The state is checked after each of the first steps. */
const CHECKED_STEPS = 32;

const COUNTED_STEP: DaemonFact = { kind: "host.daemon-stepped" };

/**
 * Returns the same daemon, whose mistakes reach neither the host nor the log. A step that throws, or leaves anything invalid,
 * has no effect but the fact `host.daemon-threw` and the end of the process. So the run goes on, and can be shrunk and explained.
 */
export function guarded(daemon: AnyDaemon, options: GuardOptions): AnyDaemon {
  const { sentences, peers, steps, onStep, checksStateEvery = 1, checkOffset = 0 } = options;
  const { program, catches = [] } = daemon;
  const fail = (out: Out<DaemonFact, AnyEffect>, message: string): void => {
    out.facts.push({ kind: "host.daemon-threw", program, message });
    out.effects.push({ kind: "exit", code: 1 });
  };
  const checkedFact = (fact: DaemonFact): DaemonFact => {
    const { kind, ...fields } = fact;
    if (typeof kind !== "string") throw new Mistake("a fact has no kind, expected a string");
    if (sentences !== undefined && !Object.hasOwn(sentences, kind))
      throw new Mistake(`the fact ${kind} has no sentence; add one to the plugin's facts`);
    checkPlain(kind, fact);
    return sentences === undefined ? saidFact(program, kind, fields) : copyOf(fact);
  };
  const isPeer = new Set(peers);
  const copier = new JsonCopier();
  // A snapshot costs more than most steps, so they end with the first work of any copy.
  let awaitsWork = onStep !== undefined;
  let count = 0;
  return {
    program,
    catches,
    create(process): Guarded {
      try {
        const own = daemon.create(process);
        checkPlain("state", own);
        return { own };
      } catch (cause) {
        return { error: `create: ${mistakeOf(cause)}` };
      }
    },
    step(state: Guarded, stimulus, now, out) {
      if ("error" in state) return fail(out, state.error);
      const facts: DaemonFact[] = [];
      const effects: AnyEffect[] = [];
      // The step may change the message that it gets.
      const before = steps === "whole" ? snapshotsBefore(state.own, stimulus) : null;
      const idleState = awaitsWork ? snapshotOf(state.own) : undefined;
      let after: unknown;
      try {
        const result: unknown = daemon.step(state.own, stimulus, now, { facts, effects });
        if (result !== undefined) checkResult(result, state.own);
        if (++count <= CHECKED_STEPS || (count + checkOffset) % checksStateEvery === 0)
          checkPlain("state", state.own);
        if (before) after = snapshotOf(state.own);
        for (let i = 0; i < facts.length; i++) facts[i] = checkedFact(facts[i] as DaemonFact);
        for (let i = 0; i < effects.length; i++)
          effects[i] = checkedEffect(effects[i] as AnyEffect, isPeer, copier);
      } catch (cause) {
        out.facts.push(before ? stepFact(program, before, before.state, []) : COUNTED_STEP);
        return fail(out, `at the stimulus ${stimulus.kind}: ${mistakeOf(cause)}`);
      }
      out.facts.push(before ? stepFact(program, before, after, effects) : COUNTED_STEP);
      if (awaitsWork) {
        const hasWorked =
          facts.length > 0 ||
          effects.some(({ kind }) => !IDLE_EFFECTS.includes(kind)) ||
          changesBetween(idleState, snapshotOf(state.own)).length > 0;
        awaitsWork = !hasWorked;
        onStep?.(hasWorked);
      }
      for (const fact of facts) out.facts.push(fact);
      for (const effect of effects) out.effects.push(effect);
    },
  };
}

/** The daemon's own state within that of `guarded`; undefined if its `create` has failed. */
export const ownStateOf = (state: unknown): unknown => (state as { readonly own?: unknown }).own;

interface Before {
  /** Absent at the start, so that the first step records the whole state. */
  readonly state: unknown;
  readonly stimulus: unknown;
}

function snapshotsBefore(state: unknown, stimulus: AnyStimulus): Before {
  const isFirst = stimulus.kind === "start";
  return { state: isFirst ? undefined : snapshotOf(state), stimulus: snapshotOf(stimulus) };
}

function stepFact(
  program: string,
  { state, stimulus }: Before,
  after: unknown,
  effects: readonly AnyEffect[],
): DaemonFact {
  const changes = changesBetween(state, after);
  return { kind: "host.daemon-stepped", program, stimulus, changes, effects: snapshotOf(effects) };
}

/** A lone field `value` is the claim's value, as in a program's `say(what, value)`. Otherwise the fields together are. */
function saidFact(
  program: string,
  what: string,
  fields: Readonly<Record<string, unknown>>,
): DaemonFact {
  const names = Object.keys(fields);
  if (names.length === 0) return { kind: "host.daemon-said", program, what };
  const value = names.length === 1 && names[0] === "value" ? fields.value : fields;
  return { kind: "host.daemon-said", program, what, value: JSON.stringify(snapshotOf(value)) };
}

/** A reducer in the style of Redux returns a new state. It would stand still here, and so pass every property. */
function checkResult(result: unknown, state: unknown): void {
  if (result instanceof Promise) throw new Mistake("step is async, but must not wait");
  if (typeof result !== "object" || result === null || result === state) return;
  const keys = Object.keys(Object(state));
  const isState = keys.length > 0 && keys.every((key) => Object.hasOwn(result, key));
  if (isState && changesBetween(snapshotOf(state), snapshotOf(result)).length > 0)
    throw new Mistake("step returned a new state, but must change the state that it gets");
}

/** Describes what a plugin has thrown. It names no path, because a log must be the same wherever the module is. */
export function mistakeOf(cause: unknown): string {
  if (cause instanceof Mistake) return cause.message;
  // `loadPlugins` puts the beginning of a module's hash into its URL.
  const line =
    cause instanceof Error ? /\?[0-9a-f]{8}:(\d+)/.exec(cause.stack ?? "")?.[1] : undefined;
  return `${String(cause)}${line === undefined ? "" : `, in line ${line} of the plugin`}`;
}

/** Logs hold JSON, and a machine may change later what it has pushed. */
const copyOf = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0;
const isText = (value: unknown): boolean => typeof value === "string";
const OPERATIONS: readonly unknown[] = ["get", "put", "post", "delete", "watch"];

type FieldRule = readonly [expected: string, isValid: (value: unknown) => boolean];
const COUNT: FieldRule = ["a whole number", isCount];
const TEXT: FieldRule = ["a string", isText];
const MICROS: FieldRule = ["a whole number of µs", isCount];
const REQUEST: FieldRule = [
  `an object with op (${OPERATIONS.join(", ")}), key, and value as a string if it has one`,
  (request) => {
    const { op, key, value = "" } = Object(request) as Record<string, unknown>;
    return OPERATIONS.includes(op) && isText(key) && isText(value);
  },
];

const EFFECTS: Readonly<Record<AnyEffect["kind"], Readonly<Record<string, FieldRule>>>> = {
  "arm-timer": { timer: TEXT, delay: MICROS },
  "cancel-timer": { timer: TEXT },
  send: { to: TEXT },
  store: {},
  "etcd-call": {
    id: COUNT,
    request: REQUEST,
    timeout: [MICROS[0], (value) => isCount(value ?? 0)],
  },
  "etcd-cancel": { id: COUNT },
  ready: {},
  exit: { code: COUNT },
  reboot: { reason: TEXT },
};

/** Returns a copy of a valid effect, so that two hosts never share a message. */
function checkedEffect(
  effect: AnyEffect,
  peers: ReadonlySet<string>,
  copier: JsonCopier,
): AnyEffect {
  // Most effects are of these kinds, and valid.
  if (effect.kind === "arm-timer" && isText(effect.timer) && isCount(effect.delay))
    return { kind: "arm-timer", timer: effect.timer, delay: effect.delay };
  if (effect.kind === "cancel-timer" && isText(effect.timer))
    return { kind: "cancel-timer", timer: effect.timer };
  if (effect.kind === "store")
    return { kind: "store", value: copier.copy("the stored value", effect.value) };
  if (effect.kind === "send" && peers.has(effect.to))
    return { kind: "send", to: effect.to, message: checkedMessage(effect.message, copier) };
  checkFields(effect);
  if (effect.kind === "send")
    throw new Mistake(
      `the effect send has to: ${JSON.stringify(effect.to)}, expected one of the hosts ${[...peers].join(", ")}`,
    );
  return copyOf(effect);
}

function checkedMessage(message: unknown, copier: JsonCopier): unknown {
  const copy = copier.copy("message", message);
  if (6 * copier.roughBytes <= MESSAGE_BYTES_MAX) return copy;
  const bytes = utf8Bytes(JSON.stringify(copy));
  if (bytes <= MESSAGE_BYTES_MAX) return copy;
  throw new Mistake(
    `a message has ${bytes} bytes as JSON, expected at most ${MESSAGE_BYTES_MAX}, which fit into a datagram`,
  );
}

/** Each escape of a URI stands for one byte. */
const utf8Bytes = (text: string): number => encodeURIComponent(text).replace(/%../g, "x").length;

function checkFields(effect: AnyEffect): void {
  if (!Object.hasOwn(EFFECTS, effect.kind)) {
    throw new Mistake(
      `found the effect ${effect.kind}, expected ${Object.keys(EFFECTS).join(", ")}`,
    );
  }
  for (const [field, [expected, isValid]] of Object.entries(EFFECTS[effect.kind])) {
    const value: unknown = Reflect.get(effect, field);
    if (isValid(value)) continue;
    throw new Mistake(
      `the effect ${effect.kind} has ${field}: ${JSON.stringify(value)}, expected ${expected}`,
    );
  }
}
