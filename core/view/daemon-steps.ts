/** The steps of users' daemons in a log: the fact `host.daemon-stepped`, and the states that follow from those facts. */
import type { LogHeader } from "../kernel/index.js";
import { type Fields, fieldsOf, listOf, textOf } from "./fields.js";

/** `origin.program` of the log of a real process of a daemon. Its `origin.daemon` is the daemon's program. */
export const DAEMON_PROGRAM = "runDaemon";

export const isDaemonLog = ({ origin }: LogHeader): boolean => origin.program === DAEMON_PROGRAM;

/** A part of a state that a step has changed. Without `value`, the step has removed it. The empty path is the whole state. */
export interface StateChange {
  readonly path: readonly (string | number)[];
  readonly value?: unknown;
}

/** A copy of plain data that JSON can hold: a Map becomes an object, and a Set an array. */
export function snapshotOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value ?? null;
  if (Array.isArray(value) || value instanceof Set) return Array.from(value, snapshotOf);
  const fields: Record<string, unknown> = {};
  if (value instanceof Map) {
    for (const [key, item] of value) {
      const name = typeof key === "object" ? JSON.stringify(snapshotOf(key)) : String(key);
      if (item !== undefined) setField(fields, name, snapshotOf(item));
    }
    return fields;
  }
  for (const key in value) {
    const item = (value as Branch)[key];
    if (item !== undefined) setField(fields, key, snapshotOf(item));
  }
  return fields;
}

/** An assignment, under which the key `__proto__` stays a key. */
export function setField(fields: Record<string, unknown>, key: string, value: unknown): void {
  if (key === "__proto__") Object.defineProperty(fields, key, { ...PLAIN_FIELD, value });
  else fields[key] = value;
}

type Branch = Record<string | number, unknown>;

const isBranch = (value: unknown): value is Branch => typeof value === "object" && value !== null;

/** What turns one snapshot into another. A list that has got shorter, or that has been empty, is replaced as a whole. */
export function changesBetween(
  before: unknown,
  after: unknown,
  path: StateChange["path"] = [],
): StateChange[] {
  if (before === after) return [];
  if (!isBranch(before) || !isBranch(after)) return [{ path, value: after }];
  if (Array.isArray(before) && Array.isArray(after)) {
    if (after.length < before.length || (before.length === 0 && after.length > 0))
      return [{ path, value: after }];
    return after.flatMap((item, i) => changesBetween(before[i], item, [...path, i]));
  }
  if (Array.isArray(before) || Array.isArray(after)) return [{ path, value: after }];
  return [
    ...Object.keys(before).flatMap((key) =>
      Object.hasOwn(after, key) ? [] : { path: [...path, key] },
    ),
    ...Object.keys(after).flatMap((key) =>
      changesBetween(Object.hasOwn(before, key) ? before[key] : undefined, after[key], [
        ...path,
        key,
      ]),
    ),
  ];
}

/**
 * Returns the changed state, which shares all other parts with the given one. A path that does not fit is created.
 *
 * @param owned - parts that nobody else has, which are changed in place. Otherwise each step would copy a long list
 */
function changed(state: unknown, { path, value }: StateChange, owned: WeakSet<object>): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return value;
  const given = isBranch(state) ? state : {};
  const branch = owned.has(given) ? given : Array.isArray(given) ? [...given] : { ...given };
  owned.add(branch);
  const part = Object.hasOwn(given, key) ? given[key] : undefined;
  const inner = changed(part, { path: rest, value }, owned);
  // A log is input. A huge index must not make a huge list.
  if (Array.isArray(branch)) branch[Math.min(Math.max(0, Number(key) || 0), branch.length)] = inner;
  else if (inner === undefined) delete branch[key];
  else setField(branch, String(key), inner);
  return branch;
}

const PLAIN_FIELD = { enumerable: true, writable: true, configurable: true };

/** The data of a fact `host.daemon-stepped`. */
export interface DaemonStep {
  readonly program: string;
  readonly stimulus: Fields;
  /** The first step of a process has its whole state. */
  readonly changes: readonly StateChange[];
  readonly effects: readonly Fields[];
}

export function daemonStepOf(data: unknown): DaemonStep {
  const fields = fieldsOf(data);
  return {
    program: textOf(fields, "program"),
    stimulus: fieldsOf(fields.stimulus),
    changes: listOf(fields, "changes")
      .map(fieldsOf)
      .map((change) => ({ path: listOf(change, "path").map(keyOf), value: change.value })),
    effects: listOf(fields, "effects").map(fieldsOf),
  };
}

const keyOf = (key: unknown): string | number => (typeof key === "number" ? key : String(key));

/** The state of a process of a daemon. */
export interface DaemonState {
  readonly host: string;
  readonly program: string;
  readonly state: unknown;
}

/** The states of the daemons that run, as the records so far show them. */
export class DaemonStates {
  /** The kinds of facts that `append` reads. */
  static readonly KINDS: readonly string[] = [
    "host.daemon-stepped",
    "host.daemon-ended",
    "host.down",
  ];
  #states = new Map<string, DaemonState>();
  /** The parts of the states that no caller and no copy has seen. */
  #owned = new WeakSet<object>();

  append({ kind, host, data }: { kind: string; host: string; data: unknown }): void {
    if (kind === "host.daemon-stepped") {
      const { program, changes } = daemonStepOf(data);
      const key = `${program} ${host}`;
      let state = this.#states.get(key)?.state;
      for (const change of changes) state = changed(state, change, this.#owned);
      this.#states.set(key, { host, program, state });
    } else if (kind === "host.daemon-ended") {
      this.#states.delete(`${textOf(fieldsOf(data), "program")} ${host}`);
    } else if (kind === "host.down") {
      for (const [key, each] of this.#states) if (each.host === host) this.#states.delete(key);
    }
  }

  /** A copy that goes on by itself. It is cheap, because both share the states until they change. */
  copy(): DaemonStates {
    const copy = new DaemonStates();
    copy.#states = new Map(this.#states);
    this.#owned = new WeakSet();
    return copy;
  }

  /** In the order of their first steps. Later records do not change what this returns. */
  get all(): readonly DaemonState[] {
    this.#owned = new WeakSet();
    return [...this.#states.values()];
  }
}
