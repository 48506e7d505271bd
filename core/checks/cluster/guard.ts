import type { DaemonDefinition, DaemonEffect, DaemonFact } from "../../host/index.js";

/** The state of a guarded daemon. `error` is that of `create`, which is reported when the daemon starts. */
type Guarded = { readonly own: unknown } | { readonly error: string };

/**
 * Returns the same daemon, whose mistakes reach neither the host nor the log. A step that throws, or leaves anything invalid,
 * has no effect but the fact `host.daemon-threw` and the end of the process. So the run goes on, and can be shrunk and explained.
 */
export function guarded(
  daemon: DaemonDefinition,
  sentences: Readonly<Record<string, string>>,
): DaemonDefinition<Guarded> {
  const { program } = daemon;
  return {
    ...daemon,
    create(process) {
      try {
        return { own: plain("state", daemon.create(process)) };
      } catch (cause) {
        return { error: `create: ${mistakeOf(cause)}` };
      }
    },
    step(state, stimulus, now, out) {
      const fail = (message: string): void => {
        out.facts.push({ kind: "host.daemon-threw", program, message });
        out.effects.push({ kind: "exit", code: 1 });
      };
      if ("error" in state) return fail(state.error);
      let facts: DaemonFact[] = [];
      let effects: DaemonEffect[] = [];
      try {
        const result: unknown = daemon.step(state.own, stimulus, now, { facts, effects });
        if (result instanceof Promise) throw new Mistake("step is async, but must not wait");
        plain("state", state.own);
        const unknown = facts.find(({ kind }) => !Object.hasOwn(sentences, kind));
        if (unknown !== undefined)
          throw new Mistake(
            `the fact ${unknown.kind} has no sentence; add one to the plugin's facts`,
          );
        facts = facts.map((fact) => copyOf(plain(fact.kind, fact)));
        effects = effects.map((effect) => copyOf(checked(effect)));
      } catch (cause) {
        return fail(`at the stimulus ${stimulus.kind}: ${mistakeOf(cause)}`);
      }
      for (const fact of facts) out.facts.push(fact);
      for (const effect of effects) out.effects.push(effect);
    },
  };
}

/** A mistake that the guard has found, and that so has no place in the plugin's code. */
class Mistake extends Error {}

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

/** Returns a value that `hashState` accepts. `path` names it in the message. */
function plain<T>(path: string, value: T): T {
  if (
    value === undefined ||
    value === null ||
    typeof value === "string" ||
    typeof value === "boolean"
  )
    return value;
  if (Number.isSafeInteger(value)) return value;
  const isObject =
    typeof value === "object" && [Object.prototype, null].includes(Object.getPrototypeOf(value));
  const entries =
    value instanceof Map || value instanceof Set || Array.isArray(value)
      ? value.entries()
      : isObject
        ? Object.entries(value)
        : null;
  if (entries === null) {
    const found = typeof value === "number" ? value : `a ${Object(value).constructor?.name}`;
    throw new Mistake(
      `${path} is ${found}, expected an integer, string, boolean, null, array, object, Map or Set`,
    );
  }
  for (const [key, item] of entries)
    plain(`${path}.${String(plain(`a key of ${path}`, key))}`, item);
  return value;
}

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

const EFFECTS: Readonly<Record<DaemonEffect["kind"], Readonly<Record<string, FieldRule>>>> = {
  "arm-timer": { timer: TEXT, delay: MICROS },
  "cancel-timer": { timer: TEXT },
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

function checked(effect: DaemonEffect): DaemonEffect {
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
  return effect;
}
