import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { failureOf, type TestedCrashLoop, type TestedEnding } from "./tested.js";

/** A process that fails this young has not started, whatever it said first. */
const START: Micros = 2 * SECOND;
/** Fewer failed starts in a row are no loop. */
const FAILURES_MIN = 3;
/** Of processes that worked before they failed, so many must have begun after the last fault. */
const UNPROVOKED_MIN = 2;
/** A copy may fail for so long after the last fault, for example until the lease of its predecessor expires. */
const GRACE: Micros = 15 * SECOND;

/** A process that has failed. */
interface Failure {
  readonly startedAt: Micros;
  readonly at: Micros;
  readonly ending: TestedEnding;
  /** Whether it had started and worked. */
  readonly isLate: boolean;
}

interface Copy {
  readonly host: string;
  readonly program: string;
  /** Null while it has no process. */
  startedAt: Micros | null;
  /** Its latest processes that have all failed. */
  streak: Failure[];
  readonly isFirstProcess: boolean;
}

/** Finds the copies of programs that fail at each start until the end of one run. */
export class CrashLoops {
  /** By host and unit. */
  readonly #copies = new Map<string, Copy>();
  /** The ways in which processes failed before the first fault. */
  readonly #faultless = new Set<string>();
  /** The ways in which the first process of a copy exited after some work, as one does that asks for a restart. */
  readonly #intended = new Set<string>();

  started(key: string, host: string, program: string, at: Micros): void {
    const before = this.#copies.get(key);
    const streak = before?.program === program ? before.streak : [];
    this.#copies.set(key, {
      host,
      program,
      startedAt: at,
      streak,
      isFirstProcess: before === undefined,
    });
  }

  ended(
    key: string,
    ending: TestedEnding,
    at: Micros,
    { hasWorked, isAfterFault }: { readonly hasWorked: boolean; readonly isAfterFault: boolean },
  ): void {
    const copy = this.#copies.get(key);
    if (copy === undefined || copy.startedAt === null) return;
    const { startedAt } = copy;
    copy.startedAt = null;
    const way = `${copy.program} ${failureOf(ending)}`;
    const isLate = hasWorked && at - startedAt >= START;
    const isExit = ending.reason === "exit";
    if (isLate && isExit && copy.isFirstProcess) this.#intended.add(way);
    const hasFailed = ending.reason === "error" || (isExit && ending.detail !== "0");
    if (!hasFailed || (isLate && this.#intended.has(way))) {
      copy.streak = [];
      return;
    }
    if (!isAfterFault) this.#faultless.add(way);
    copy.streak.push({ startedAt, at, ending, isLate });
  }

  /** The loops of a program in a run that has had no fault from `calmSince` to its `end`. */
  of(program: string, calmSince: Micros, end: Micros): TestedCrashLoop[] {
    const copies = [...this.#copies.values()].filter((copy) => copy.program === program);
    const looping = copies.flatMap(({ host, startedAt, streak }) => {
      const loop = loopIn(streak, calmSince);
      const [first, last] = [loop[0], loop.at(-1)];
      if (first === undefined || last === undefined) return [];
      const lives = loop.slice(-UNPROVOKED_MIN).map((each) => each.at - each.startedAt);
      const hasReturned = startedAt !== null && end - startedAt > Math.max(...lives) + START;
      const isOverdue = end - Math.max(calmSince, first.at) >= GRACE;
      return isOverdue && !hasReturned
        ? { host, firstAt: first.at, lastAt: last.at, ending: last.ending }
        : [];
    });
    const isTotal = looping.length === copies.length;
    // A copy that is no longer restarted may have moved to another host.
    return looping
      .filter(({ lastAt }) => isTotal || end - lastAt < GRACE)
      .map(({ host, firstAt, ending }) => ({
        host,
        since: firstAt,
        ending,
        isTotal,
        needsNoFault: this.#faultless.has(`${program} ${failureOf(ending)}`),
      }));
  }
}

/** The failures at the end of a streak that form a loop: failed starts of any kind, or equal failures that no fault provoked. */
function loopIn(streak: readonly Failure[], calmSince: Micros): readonly Failure[] {
  const starts = streak.slice(streak.findLastIndex(({ isLate }) => isLate) + 1);
  if (starts.length >= FAILURES_MIN) return starts;
  const ways = streak.map(({ ending }) => failureOf(ending));
  const equal = streak.slice(ways.findLastIndex((way) => way !== ways.at(-1)) + 1);
  const unprovoked = equal.filter(({ startedAt }) => startedAt >= calmSince);
  return equal.length >= FAILURES_MIN && unprovoked.length >= UNPROVOKED_MIN ? equal : [];
}
