import type { Process } from "./interfaces.js";
import { refuseStray } from "./strays.js";

/** Whose turn it is. Only one process runs between two drains of Node's queues, so one variable tells them apart. */
export const turn: {
  process: Process | null;
  /** Whether an uncaught exception has stopped that drain, so that ticks and microtasks of the process may still wait. */
  isInterrupted: boolean;
} = { process: null, isInterrupted: false };

/**
 * Empties Node's queues of ticks and microtasks, and reports unhandled rejections, as Node does between two immediates. Within a
 * microtask it runs no other microtasks. The function is not documented.
 */
export const drainTicks = Reflect.get(process, "_tickCallback") as () => void;

let isOutside = false;

/** Calls `task` as the runtime itself, with the real clock and real I/O. */
export function outside<T>(task: () => T): T {
  const { process } = turn;
  const wasOutside = isOutside;
  turn.process = null;
  isOutside = true;
  try {
    return task();
  } finally {
    turn.process = process;
    isOutside = wasOutside;
  }
}

/** Call it before a real function is used while no process has the turn. @throws Error if a program would escape */
export function guard(what: string, isIo: boolean): void {
  // Formatting a stack may read source maps.
  if (!isOutside) outside(() => refuseStray(what, isIo));
}

/**
 * Replaces the function `owner[name]` by `fake` during the turns of processes. `fake` gets the same `this`.
 *
 * @param isIo - whether the real function would act on the real machine with these arguments
 */
export function swap<Arguments extends unknown[]>(
  owner: object,
  name: string,
  fake: (this: never, process: Process, ...given: Arguments) => unknown,
  isIo: (...given: Arguments) => boolean = () => false,
): void {
  const real = Reflect.get(owner, name) as ((...given: Arguments) => unknown) | undefined;
  if (real === undefined) return;
  function swapped(this: never, ...given: Arguments): unknown {
    const { process } = turn;
    if (process !== null) return fake.call(this, process, ...given);
    guard(name, isIo(...given));
    return real?.apply(this, given);
  }
  const { prototype: _, ...properties } = Object.getOwnPropertyDescriptors<object>(real);
  Object.defineProperties(swapped, properties);
  Object.defineProperty(owner, name, { value: swapped, writable: true, configurable: true });
}

/** Replaces the property `owner[name]` during the turns of processes. */
export function replaceValue<Own extends Process>(
  owner: object,
  name: string,
  get: (process: Own) => unknown,
  set: (process: Own, value: never) => void = () => {},
): void {
  let real: unknown = Reflect.get(owner, name);
  Object.defineProperty(owner, name, {
    configurable: true,
    enumerable: true,
    get: () => (turn.process === null ? real : get(turn.process as Own)),
    set(value: never) {
      if (turn.process === null) real = value;
      else set(turn.process as Own, value);
    },
  });
}
