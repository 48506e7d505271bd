import {
  type DaemonDefinition,
  type DaemonEffect,
  type DaemonFact,
  type DaemonTable,
  daemonKindOf,
  daemonTable,
} from "../host/index.js";
import { hashState } from "../kernel/index.js";
import { type Now, nowOf } from "../view/index.js";
import type { Invariant } from "./invariants/index.js";
import { MEANINGS } from "./names.js";

/** An invariant of a plugin. */
export interface PluginInvariant {
  /** What it says, such as `at most one host reboots`. */
  readonly about: string;
  /** Called after each fact of a host. `fact` has its `kind`, its `host` and its fields. */
  holds(now: Now, fact: DaemonFact): boolean;
}

/** What users add to the simulator. docs/machines.md has an example. */
export interface Plugin {
  readonly daemons?: readonly DaemonDefinition[];
  /**
   * A sentence for each kind of fact of the daemons, such as `{host} took the lock`. Names in braces are fields of the
   * fact. Logs store the sentences, so that they can be read without the plugin.
   */
  readonly facts?: Readonly<Record<string, string>>;
  readonly invariants?: Readonly<Record<string, PluginInvariant>>;
}

/** Defines a plugin, with its type. */
export function definePlugin(plugin: Plugin): Plugin {
  return plugin;
}

/** A mistake in the code of a plugin. */
export class PluginError extends Error {
  override readonly name = "PluginError";
}

/** The plugins of a run, as hosts and the monitor take them. */
export interface CombinedPlugins {
  readonly daemons: DaemonTable;
  readonly invariants: Readonly<Record<string, Invariant>>;
}

/** @throws PluginError if two daemons or two invariants have the same name */
export function combinePlugins(plugins: readonly Plugin[]): CombinedPlugins {
  const taken = new Set([...daemonTable([]).byName.keys()].map((name) => `daemon ${name}`));
  const take = (what: string): void => {
    if (taken.has(what)) throw new PluginError(`there already is the ${what}`);
    taken.add(what);
  };
  const invariants: Record<string, Invariant> = {};
  for (const [name, invariant] of plugins.flatMap((each) =>
    Object.entries(each.invariants ?? {}),
  )) {
    if (MEANINGS.has(name)) taken.add(`invariant ${name}`);
    take(`invariant ${name}`);
    invariants[name] = invariantOf(name, invariant);
  }
  const kinds = plugins.flatMap(({ daemons = [], facts = {} }) =>
    daemons.map((daemon) => {
      take(`daemon ${daemon.program}`);
      return daemonKindOf(guarded(daemon, facts));
    }),
  );
  return { daemons: daemonTable(kinds), invariants };
}

function invariantOf(name: string, invariant: PluginInvariant): Invariant {
  const { about } = invariant;
  return {
    about,
    watch: ({ view, violate }) => ({
      on: {
        "*"({ kind, host, fields }) {
          if (host === "") return;
          const holds = blaming(`the invariant ${name}`, () => {
            const result: unknown = invariant.holds(nowOf(view.latest), { ...fields, kind, host });
            if (typeof result === "boolean") return result;
            throw new TypeError(`holds returned ${typeof result}, expected true or false`);
          });
          if (!holds) violate(`it is not true that ${about}`, []);
        },
      },
    }),
  };
}

/** The same daemon, whose mistakes are reported as its own and before they reach the host or the log. */
function guarded(
  daemon: DaemonDefinition,
  sentences: Readonly<Record<string, string>>,
): DaemonDefinition {
  const who = `the daemon ${daemon.program}`;
  return {
    ...daemon,
    create: (process) => blaming(who, () => plain("its state", daemon.create(process))),
    step(state, stimulus, now, out) {
      blaming(`${who}, at the stimulus ${stimulus.kind}`, () => {
        const facts: DaemonFact[] = [];
        const effects: DaemonEffect[] = [];
        const result: unknown = daemon.step(state, stimulus, now, { facts, effects });
        if (result instanceof Promise) throw new TypeError("step is async, but must not wait");
        plain("its state", state);
        for (const fact of facts) {
          if (!Object.hasOwn(sentences, fact.kind)) {
            throw new TypeError(
              `the fact ${fact.kind} has no sentence; add one to the plugin's facts`,
            );
          }
          out.facts.push(copyOf(plain(`the fact ${fact.kind}`, fact)));
        }
        for (const effect of effects) out.effects.push(copyOf(checked(effect)));
      });
    },
  };
}

/** Logs hold JSON, and a machine may change later what it has pushed. */
const copyOf = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

function plain<T>(what: string, value: T): T {
  try {
    hashState(value ?? null);
    return value;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new TypeError(`${what} is not plain data (${reason})`);
  }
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
    throw new TypeError(
      `found the effect ${effect.kind}, expected ${Object.keys(EFFECTS).join(", ")}`,
    );
  }
  for (const [field, [expected, isValid]] of Object.entries(EFFECTS[effect.kind])) {
    const value: unknown = Reflect.get(effect, field);
    if (isValid(value)) continue;
    throw new TypeError(
      `the effect ${effect.kind} has ${field}: ${JSON.stringify(value)}, expected ${expected}`,
    );
  }
  return effect;
}

function blaming<T>(who: string, act: () => T): T {
  try {
    return act();
  } catch (cause) {
    const error = new PluginError(
      `${who}: ${cause instanceof Error ? cause.message : String(cause)}`,
      { cause },
    );
    // The place in the plugin's own code.
    const frames = cause instanceof Error ? cause.stack?.match(/^ +at .*$/gm) : null;
    error.stack = [`${error.name}: ${error.message}`, ...(frames ?? [])].join("\n");
    throw error;
  }
}

/**
 * Returns what keeps a value from being a plugin, in words; null if it is one.
 *
 * @param isTaken - whether a kind of fact is one of Orrery's
 */
export function problemOfPlugin(value: unknown, isTaken: (kind: string) => boolean): string | null {
  if (typeof value !== "object" || value === null)
    return `${value === undefined ? "no" : `a ${typeof value} as the`} plugin`;
  const { daemons = [], facts = {}, invariants = {}, ...others } = value as Record<string, unknown>;
  const [other] = Object.keys(others);
  if (other !== undefined) return `a plugin with the key ${other}`;
  if (!Array.isArray(daemons)) return "daemons that are not an array";
  for (const daemon of daemons) {
    const { program, create, step } = Object(daemon) as Record<string, unknown>;
    if (typeof program !== "string" || !/^[^/\s]+$/.test(program))
      return "a daemon whose program is not the base name of an executable";
    if (typeof create !== "function" || typeof step !== "function")
      return `the daemon ${program} without the functions create and step`;
  }
  for (const [kind, sentence] of Object.entries(Object(facts))) {
    if (!/^[\w-]+\.[\w.-]+$/.test(kind))
      return `the fact ${kind}, which is not named like daemon.what-happened`;
    if (isTaken(kind)) return `the fact ${kind}, whose first word belongs to Orrery's own facts`;
    if (typeof sentence !== "string") return `the fact ${kind}, whose sentence is not a string`;
  }
  for (const [name, invariant] of Object.entries(Object(invariants))) {
    const { about, holds } = Object(invariant) as Record<string, unknown>;
    if (typeof about !== "string" || typeof holds !== "function")
      return `the invariant ${name} without the text about and the function holds`;
  }
  return null;
}
