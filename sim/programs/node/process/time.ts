import { AsyncResource } from "node:async_hooks";
import timers from "node:timers";
import promises from "node:timers/promises";
import type { Micros } from "../../../../core/kernel/index.js";
import { abortError } from "../../files/index.js";
import {
  replace,
  replaceValue,
  type SimulatedProcess,
  type Task,
  turn,
} from "../../runtime/index.js";
import { installMarks } from "./marks.js";

type Callback = (...given: unknown[]) => void;

/** The timers whose number a program has asked for. */
const numbered = new WeakMap<SimulatedProcess, Timer[]>();

/** What `setTimeout`, `setInterval` and `setImmediate` return. */
class Timer {
  readonly #process: SimulatedProcess;
  readonly #callback: Callback;
  readonly #given: unknown[];
  readonly #delay: Micros;
  readonly #repeats: boolean;
  readonly #context = new AsyncResource("Timeout");
  /** Null while it is not armed. */
  #task: Task | null = null;
  #hasRef = true;
  #isClosed = false;

  constructor(
    process: SimulatedProcess,
    callback: Callback,
    given: unknown[],
    delay: Micros,
    repeats = false,
  ) {
    if (typeof callback !== "function") {
      const error = new TypeError('The "callback" argument must be of type function');
      throw Object.assign(error, { code: "ERR_INVALID_ARG_TYPE" });
    }
    this.#process = process;
    this.#callback = callback;
    this.#given = given;
    this.#delay = delay;
    this.#repeats = repeats;
    this.refresh();
  }

  refresh(): this {
    if (this.#isClosed) return this;
    this.#disarm();
    const process = this.#process;
    this.#task = { process, run: () => this.#fire(), context: this.#context };
    if (this.#hasRef) process.references++;
    process.run.add(process.run.at + process.clock.trueDelay(this.#delay), this.#task);
    return this;
  }

  close(): this {
    this.#isClosed = true;
    this.#disarm();
    return this;
  }

  ref(): this {
    if (!this.#hasRef && this.#task !== null) this.#process.references++;
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    if (this.#hasRef && this.#task !== null) this.#process.references--;
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    const known = numbered.getOrInsert(this.#process, []);
    return known.indexOf(this) + 1 || known.push(this);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #fire(): void {
    if (this.#repeats) this.refresh();
    else this.#disarm();
    this.#callback(...this.#given);
  }

  #disarm(): void {
    if (this.#task === null) return;
    this.#task.run = null;
    this.#task = null;
    if (this.#hasRef) this.#process.references--;
  }
}

/** Node takes 1 ms for any delay that is out of range. */
function delayOf(ms: unknown): Micros {
  const number = Number(ms);
  return number >= 1 && number < 2 ** 31 ? Math.trunc(number) * 1000 : 1000;
}

/** When each process last set an immediate, and how many it has set in a row. */
const immediates = new WeakMap<SimulatedProcess, { at: Micros; count: number }>();
const QUICK_IMMEDIATES = 1000;

/** An immediate takes 1 µs. In a long row each takes 1 ms, or a program that polls would need millions of turns. */
function immediateDelay(process: SimulatedProcess): Micros {
  const { at } = process.run;
  const last = immediates.get(process) ?? { at, count: 0 };
  const isSlow = last.count > QUICK_IMMEDIATES;
  const gap = at - last.at;
  const count = gap === 0 ? last.count : gap <= (isSlow ? 1010 : 2) ? last.count + 1 : 0;
  immediates.set(process, { at, count });
  return count > QUICK_IMMEDIATES ? 1000 : 1;
}

interface WaitOptions {
  readonly signal?: AbortSignal | undefined;
  readonly ref?: boolean | undefined;
}

function wait<T>(
  process: SimulatedProcess,
  delay: Micros,
  value: T,
  { signal, ref }: WaitOptions = {},
): Promise<T> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted === true) return reject(abortError(signal));
    const abort = (): void => {
      timer.close();
      reject(abortError(signal as AbortSignal));
    };
    const done = (): void => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    };
    const timer = new Timer(process, done, [], delay);
    if (ref === false) timer.unref();
    signal?.addEventListener("abort", abort, { once: true });
  });
}

/** As in Node, one timer runs until the loop ends. So it holds the process, and counts ticks, while the loop's body waits. */
async function* ticks<T>(
  process: SimulatedProcess,
  ms: unknown,
  value: T,
  { signal, ref }: WaitOptions = {},
): AsyncGenerator<T> {
  let due = 0;
  let wake = (): void => {};
  const tick = (): void => {
    due++;
    wake();
  };
  const timer = new Timer(process, tick, [], delayOf(ms), true);
  if (ref === false) timer.unref();
  const abort = (): void => {
    timer.close();
    wake();
  };
  signal?.addEventListener("abort", abort, { once: true });
  try {
    while (signal?.aborted !== true) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
      for (; due > 0; due--) yield value;
    }
    throw abortError(signal);
  } finally {
    timer.close();
    signal?.removeEventListener("abort", abort);
  }
}

function installTimers(): void {
  // `util.promisify(setTimeout)` takes its result from here, so these come first.
  replace(promises, "setTimeout", (process, ms: unknown, value: unknown, options?: WaitOptions) =>
    wait(process, delayOf(ms), value, options),
  );
  replace(promises, "setImmediate", (process, value: unknown, options?: WaitOptions) =>
    wait(process, immediateDelay(process), value, options),
  );
  replace(promises, "setInterval", ticks);
  replace(promises.scheduler, "wait", (process, ms: unknown, options?: WaitOptions) =>
    wait(process, delayOf(ms), undefined, options),
  );
  replace(promises.scheduler, "yield", (process) =>
    wait(process, immediateDelay(process), undefined),
  );
  for (const owner of [globalThis, timers]) {
    for (const name of ["setTimeout", "setInterval"]) {
      replace(
        owner,
        name,
        (process, callback: Callback, ms: unknown, ...given: unknown[]) =>
          new Timer(process, callback, given, delayOf(ms), name === "setInterval"),
      );
    }
    replace(
      owner,
      "setImmediate",
      (process, callback: Callback, ...given: unknown[]) =>
        new Timer(process, callback, given, immediateDelay(process)),
    );
    for (const name of ["clearTimeout", "clearInterval", "clearImmediate"]) {
      replace(owner, name, (process, timer: unknown) => {
        if (timer instanceof Timer) timer.close();
        else if (typeof timer !== "object") numbered.get(process)?.[Number(timer) - 1]?.close();
      });
    }
  }
  replace(AbortSignal, "timeout", (process, ms: unknown) => {
    const controller = new AbortController();
    const message = "The operation was aborted due to timeout";
    const abort = (): void => controller.abort(new DOMException(message, "TimeoutError"));
    new Timer(process, abort, [], delayOf(ms)).unref();
    return controller.signal;
  });
}

function installClocks(): void {
  const now = (): number | undefined => (turn.process as SimulatedProcess | null)?.wallMs;
  replace(Date, "now", ({ wallMs }) => wallMs);
  globalThis.Date = new Proxy(Date, {
    construct: (real, given, target) =>
      Reflect.construct(real, given.length > 0 || turn.process === null ? given : [now()], target),
    apply: (real) => new real(now() ?? real.now()).toString(),
  });
  Date.prototype.constructor = Date;
  replace(performance, "now", ({ uptime }) => uptime / 1000);
  replaceValue(
    performance,
    "timeOrigin",
    ({ clock, startedAt }: SimulatedProcess) => clock.read(startedAt) / 1000,
  );
  replace(process, "uptime", ({ uptime }) => uptime / 1e6);
  replace(process.hrtime, "bigint", ({ monotonic }) => BigInt(monotonic) * 1000n);
  replace(process, "hrtime", ({ monotonic }, [seconds, nanos]: [number, number] = [0, 0]) => {
    const since = monotonic * 1000 - seconds * 1e9 - nanos;
    return [Math.floor(since / 1e9), since % 1e9];
  });
}

/** Makes timers and clocks follow the host of the process whose turn it is. */
export function installTime(): void {
  installTimers();
  installClocks();
  installMarks();
}
