import { unescape as percentDecoded } from "node:querystring";
import {
  BehaviorSubject,
  defer,
  firstValueFrom,
  merge,
  NEVER,
  type Observable,
  of,
  retry,
  switchMap,
  tap,
  throttle,
  throwError,
  timeout,
  timer,
} from "rxjs";
import { fromFetch } from "rxjs/fetch";

/** Work in the background that calls another server. */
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

/** Returns the message of an error, or that of its cause, where `fetch` hides the reason. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error instanceof AggregateError) return reasonOf(error.errors[0]);
  return error.cause === undefined ? error.message : reasonOf(error.cause);
}

const TIMEOUT_SECONDS = 30;
const REPLY_BYTES_MAX = 1 << 20;

/**
 * Posts a body, and returns the first MiB of the reply. A user and a password in the URL are sent as basic authentication.
 * Redirects are not followed, because only the operator chooses whom the service calls.
 *
 * @throws Error unless the status is 2xx. It names neither path nor password, which may be secret.
 */
export async function post(
  url: string | URL,
  type: string,
  body: string,
  closed: AbortSignal,
): Promise<Buffer> {
  closed.throwIfAborted();
  const { origin, pathname, search, username, password } = new URL(url);
  const login = Buffer.from(percentDecoded(`${username}:${password}`)).toString("base64");
  const headers = {
    "Content-Type": type,
    "User-Agent": "orrery",
    ...(username + password !== "" && { Authorization: `Basic ${login}` }),
  };
  const request = { method: "POST", headers, body, redirect: "manual", signal: closed } as const;
  const late = () => throwError(() => new Error(`no reply within ${TIMEOUT_SECONDS} s`));
  return firstValueFrom(
    fromFetch(origin + pathname + search, { ...request, selector: readReply }).pipe(
      timeout({ first: TIMEOUT_SECONDS * 1_000, with: late }),
    ),
  );
}

async function readReply(response: Response): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response.body ?? []) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes >= REPLY_BYTES_MAX) break;
  }
  if (!response.ok) throw new Error(`found status ${response.status}; expected 2xx`);
  return Buffer.concat(chunks, Math.min(bytes, REPLY_BYTES_MAX));
}
