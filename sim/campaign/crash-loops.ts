import { type Micros, SECOND } from "../../core/kernel/index.js";
import { failureOf, type TestedCrashLoop, type TestedEnding } from "./tested.js";

/** A process that fails this young has not started, whatever it said first. */
const START: Micros = 2 * SECOND;
/** Fewer failed starts in a row are no loop. */
const FAILURES_MIN = 3;
/** A copy may fail for so long after the last fault, for example until the lease of its predecessor expires. */
const GRACE: Micros = 15 * SECOND;

/** Failed starts in a row. */
interface Streak {
  readonly count: number;
  readonly firstAt: Micros;
  readonly lastAt: Micros;
  readonly longestLife: Micros;
  readonly ending: TestedEnding;
}

interface Copy {
  readonly host: string;
  readonly program: string;
  /** Null while it has no process. */
  startedAt: Micros | null;
  streak: Streak | null;
}

/** Finds the copies of programs that fail at each start until the end of one run. */
export class CrashLoops {
  /** By host and unit. */
  readonly #copies = new Map<string, Copy>();
  /** The ways in which processes failed before the first fault. */
  readonly #faultless = new Set<string>();

  started(key: string, host: string, program: string, at: Micros): void {
    const before = this.#copies.get(key);
    const streak = before?.program === program ? before.streak : null;
    this.#copies.set(key, { host, program, startedAt: at, streak });
  }

  ended(
    key: string,
    ending: TestedEnding,
    at: Micros,
    { hasWorked, isAfterFault }: { readonly hasWorked: boolean; readonly isAfterFault: boolean },
  ): void {
    const copy = this.#copies.get(key);
    if (copy === undefined || copy.startedAt === null) return;
    const life = at - copy.startedAt;
    copy.startedAt = null;
    const hasFailed =
      ending.reason === "error" || (ending.reason === "exit" && ending.detail !== "0");
    if (!hasFailed || (hasWorked && life >= START)) {
      copy.streak = null;
      return;
    }
    if (!isAfterFault) this.#faultless.add(`${copy.program} ${failureOf(ending)}`);
    copy.streak = {
      count: (copy.streak?.count ?? 0) + 1,
      firstAt: copy.streak?.firstAt ?? at,
      lastAt: at,
      longestLife: Math.max(copy.streak?.longestLife ?? 0, life),
      ending,
    };
  }

  /** The loops of a program in a run that has had no fault from `calmSince` to its `end`. */
  of(program: string, calmSince: Micros, end: Micros): TestedCrashLoop[] {
    const copies = [...this.#copies.values()].filter((copy) => copy.program === program);
    const looping = copies.flatMap(({ host, startedAt, streak }) => {
      if (streak === null || streak.count < FAILURES_MIN) return [];
      const hasReturned = startedAt !== null && end - startedAt > streak.longestLife + START;
      const isOverdue = end - Math.max(calmSince, streak.firstAt) >= GRACE;
      return isOverdue && !hasReturned ? { host, ...streak } : [];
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
