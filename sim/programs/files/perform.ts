import { NO_SITE, type Process, type Site } from "../runtime/index.js";
import { optionsOf } from "./arguments.js";
import { CALLS, changes, STEPS, syncOf } from "./calls.js";
import { Disks } from "./disks.js";
import { abortError, fileError } from "./errors.js";
import { TooMuchCopied } from "./overlay.js";
import { type Procedure, procedureOf } from "./procedures.js";
import { syncBeginsAt } from "./stalls.js";
import { crossesPages, subjectOf } from "./subjects.js";

type Step = ReturnType<Procedure["next"]>;

/** So many calls of a struck process fail in a row, and then as many return nothing. */
const FAILURES_MAX = 100;

const callsAfterStrike = new WeakMap<Process, number>();

/** Only an error can unwind a process, but a loop that retries after any error would never end its turn. */
function unwind(owner: Process): void {
  const calls = callsAfterStrike.get(owner) ?? 0;
  callsAfterStrike.set(owner, calls + 1);
  if (calls % (2 * FAILURES_MAX) < FAILURES_MAX) throw new Error("the process was killed");
}

/** Lets a fault end the process before a system call. */
function survives(
  owner: Process,
  [name, ...given]: readonly [string, ...unknown[]],
  site?: Site,
): boolean {
  const subject = subjectOf(owner, name, given);
  return subject === null
    ? !owner.isCutOff
    : owner.survives(name, subject, site, () => crossesPages(owner, name, given));
}

/** Makes the call of a step, and returns the next step. */
function take(
  owner: Process,
  procedure: Procedure,
  [name, ...given]: readonly [string, ...unknown[]],
): Step {
  let result: unknown;
  try {
    // The code after `process.exit` runs on until the end of its turn.
    if (!owner.isAlive) throw new Error("the process has exited");
    // These do not pass through the disk's journal, which lets all others fail.
    if (owner.failsCall && /chmod|chown|utimes/.test(name)) throw fileError("EIO", name);
    result = (CALLS[name] ?? STEPS[name])?.(Disks.of(owner), owner, ...(given as never[]));
  } catch (error) {
    return procedure.throw(
      error instanceof TooMuchCopied
        ? owner.refuse(error.message, "which is not simulated")
        : error,
    );
  } finally {
    owner.failsCall = false;
  }
  return procedure.next(result);
}

/** Performs a function of `node:fs` at once. */
export function performNow(owner: Process, name: string, given: readonly unknown[]): unknown {
  const procedure = procedureOf(
    name,
    name === "rm" ? [given[0], { ...Object(given[1]), isSync: true }] : given,
  );
  let step = procedure.next();
  while (step.done !== true) {
    if (!survives(owner, step.value)) return unwind(owner);
    step = take(owner, procedure, step.value);
  }
  return step.value;
}

/** A sync covers what was written before it was asked for, so it begins before its turn. */
function begun(owner: Process, call: readonly [string, ...unknown[]]): typeof call {
  const [name, ...given] = call;
  try {
    return [name, given[0], syncOf(Disks.of(owner), owner, name, given)];
  } catch {
    // The call reports its wrong descriptor in its turn.
    return call;
  }
}

/** Performs it with each system call in a later turn. Calls that are under way together may overtake each other, as in Node. */
export function performLater(
  owner: Process,
  name: string,
  given: readonly unknown[],
  done: (error: unknown, result?: unknown) => void,
): void {
  const procedure = procedureOf(name, given);
  const site = changes(name, given) && owner.needsSite ? owner.siteOfCall() : NO_SITE;
  const options = optionsOf(/^(?:read|write|append)File$/.test(name) ? given.at(-1) : null);
  const signal = options.signal as AbortSignal | undefined;
  const schedule = (call: readonly [string, ...unknown[]]): void => {
    const release = owner.keepAlive();
    const isSync = /^f(?:data)?sync$/.test(call[0]);
    const latency = Disks.of(owner).latency(isSync);
    const from = isSync
      ? syncBeginsAt(owner, () => subjectOf(owner, call[0], call.slice(1)) ?? "")
      : owner.run.at;
    const made = isSync ? begun(owner, call) : call;
    owner.enter(() => {
      release();
      if (!survives(owner, call, site)) return;
      if (signal?.aborted) owner.failsCall = false;
      let step: Step;
      try {
        step =
          signal?.aborted && call[0] !== "close"
            ? procedure.throw(abortError(signal))
            : take(owner, procedure, made);
      } catch (error) {
        return done(error);
      }
      if (step.done === true) done(null, step.value);
      else schedule(step.value);
    }, from + latency);
  };
  const first = procedure.next();
  if (first.done !== true) schedule(first.value);
}

/** The same, with a promise. */
export function promised<T>(owner: Process, name: string, ...given: unknown[]): Promise<T> {
  return new Promise((resolve, reject) =>
    performLater(owner, name, given, (error, result) =>
      error === null ? resolve(result as T) : reject(error),
    ),
  );
}
