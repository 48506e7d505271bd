import {
  BehaviorSubject,
  defer,
  merge,
  NEVER,
  type Observable,
  of,
  retry,
  switchMap,
  tap,
  throttle,
  timer,
} from "rxjs";
import { reasonOf } from "../live/index.js";

/** Work in the background that calls another server, or reads a folder. */
export interface BackgroundTask {
  /** Why the last attempt failed, in sentences; null if it didn't. It may contain the other server's text. */
  readonly problem: string | null;
  close(): void;
}

interface Schedule {
  /** After a success. */
  readonly intervalMs: number;
  /** After a failure. It doubles with each further one, up to `intervalMs`. */
  readonly retryMs: number;
}

/** Node fires a timer with a longer delay at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/**
 * Does some work now and then again, one attempt at a time. The message of its error is the `problem`.
 *
 * @param wakes - each asks for an attempt now, unless one has just failed
 */
export function repeated(
  { intervalMs, retryMs }: Schedule,
  work: (closed: AbortSignal) => Promise<void>,
  wakes: Observable<unknown> = NEVER,
): BackgroundTask {
  const closed = new AbortController();
  const problems = new BehaviorSubject<string | null>(null);
  const longestMs = Math.min(intervalMs, DELAY_MS_MAX);
  const untilDone = defer(() => work(closed.signal)).pipe(
    tap({ next: () => problems.next(null), error: (error) => problems.next(reasonOf(error)) }),
    retry({ delay: (_, failures) => timer(Math.min(retryMs * 2 ** (failures - 1), longestMs)) }),
  );
  const due = problems.pipe(switchMap((problem) => (problem === null ? timer(longestMs) : NEVER)));
  const subscription = merge(due, wakes, of(null))
    .pipe(throttle(() => untilDone, { trailing: true }))
    .subscribe();
  subscription.add(() => closed.abort());
  return {
    get problem() {
      return problems.value;
    },
    close: () => subscription.unsubscribe(),
  };
}
