import { unescape as percentDecoded } from "node:querystring";

/** Work in the background that calls another server. */
export interface Errand {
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

/** Repeats some work, one attempt at a time. The message of its error is the `problem`. */
export class Repeated implements Errand {
  problem: string | null = null;
  readonly #closed = new AbortController();
  #isWanted = false;
  #resume = (): void => {};

  constructor(schedule: Schedule, work: (closed: AbortSignal) => Promise<void>) {
    void this.#run(schedule, work);
  }

  /** Asks for an attempt now, unless one has just failed. */
  wake(): void {
    this.#isWanted = true;
    if (this.problem === null) this.#resume();
  }

  close(): void {
    this.#closed.abort();
    this.#resume();
  }

  async #run(
    { intervalMs, retryMs }: Schedule,
    work: (closed: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const { signal } = this.#closed;
    for (let failures = 0; !signal.aborted; ) {
      this.#isWanted = false;
      const problem = await work(signal).then(() => null, reasonOf);
      if (signal.aborted) return;
      this.problem = problem;
      failures = problem === null ? 0 : failures + 1;
      if (problem !== null) await this.#wait(Math.min(retryMs * 2 ** (failures - 1), intervalMs));
      else if (!this.#isWanted) await this.#wait(intervalMs);
    }
  }

  #wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, Math.min(delayMs, DELAY_MS_MAX)).unref();
      this.#resume = () => resolve(clearTimeout(timer));
    });
  }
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
  // In Node 20, the garbage collector can drop a timeout that only `AbortSignal.any` refers to.
  const ended = new AbortController();
  const end = (): void => ended.abort(new Error(`no reply within ${TIMEOUT_SECONDS} s`));
  const timer = setTimeout(end, TIMEOUT_SECONDS * 1_000);
  closed.addEventListener("abort", end);
  try {
    const request = {
      method: "POST",
      headers,
      body,
      redirect: "manual",
      signal: ended.signal,
    } as const;
    const response = await fetch(origin + pathname + search, request);
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of response.body ?? []) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes >= REPLY_BYTES_MAX) break;
    }
    if (!response.ok) throw new Error(`found status ${response.status}; expected 2xx`);
    return Buffer.concat(chunks, Math.min(bytes, REPLY_BYTES_MAX));
  } finally {
    clearTimeout(timer);
    closed.removeEventListener("abort", end);
  }
}
