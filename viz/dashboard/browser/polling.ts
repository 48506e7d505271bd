import { useEffect, useState } from "react";
import { type RequestError, request } from "./client.js";

const POLL_MS = 1_500;

/** A read that takes longer counts as a lost connection. */
const READ_MS_MAX = 10_000;

/** A question is sent when it has not changed for this long, since somebody may be typing it. */
const SETTLE_MS = 350;

export interface Reply<T> {
  /** The last answer, also after an error or while a new question is under way. */
  readonly value: T | null;
  readonly error: RequestError | null;
  /** Whether the reply is to the present question. */
  readonly isCurrent: boolean;
}

type Received<T> = Omit<Reply<T>, "isCurrent"> & { readonly to: string | null };

const NOTHING: Received<never> = { value: null, error: null, to: null };

const polls = new Map<string, () => Promise<void>>();

const refreshes = new Set<Promise<unknown>>();

/** Reads these paths again now; by default all that are on the screen. */
export async function refresh(paths = [...polls.keys()]): Promise<void> {
  const reads = Promise.all(paths.map((path) => polls.get(path)?.()));
  refreshes.add(reads);
  await reads;
  refreshes.delete(reads);
}

/** Acts at once, or when the page shows the last change. A form that opened earlier would begin with the old values. */
export function afterRefresh(act: () => void): void {
  if (refreshes.size === 0) act();
  else void Promise.all(refreshes).then(act);
}

/** Reads a path again and again. A hidden tab does so less often, which is enough for its title. */
export function usePolled<T>(path: string): Reply<T> {
  const [received, setReceived] = useState<Received<T>>(NOTHING);
  useEffect(() => {
    let timer = 0;
    let latest = 0;
    const poll = async () => {
      clearTimeout(timer);
      const turn = ++latest;
      const news = await request<T>(path, null, AbortSignal.timeout(READ_MS_MAX)).then(
        (value) => ({ value, error: null }),
        (error: RequestError) => ({ error }),
      );
      if (turn !== latest) return;
      setReceived((last) => ({ ...last, ...news, to: path }));
      timer = window.setTimeout(poll, document.hidden ? 20 * POLL_MS : POLL_MS);
    };
    void poll();
    polls.set(path, poll);
    document.addEventListener("visibilitychange", poll);
    return () => {
      latest++;
      clearTimeout(timer);
      polls.delete(path);
      document.removeEventListener("visibilitychange", poll);
    };
  }, [path]);
  return { ...received, isCurrent: received.to === path };
}

/** Asks once for each path, body and `basis`, and cancels a question that is out of date. Asks nothing if the path is null. */
export function useAnswer<T>(
  path: string | null,
  body: string | null = null,
  basis = "",
): Reply<T> {
  const [received, setReceived] = useState<Received<T>>(NOTHING);
  const to = `${path} ${body} ${basis}`;
  useEffect(() => {
    if (path === null) return undefined;
    const outdated = new AbortController();
    const ask = async () => {
      const news = await request<T>(path, body, outdated.signal).then(
        (value) => ({ value, error: null }),
        (error: RequestError) => ({ error }),
      );
      if (!outdated.signal.aborted) setReceived((last) => ({ ...last, ...news, to }));
    };
    const timer = setTimeout(ask, body === null ? 0 : SETTLE_MS);
    return () => {
      clearTimeout(timer);
      outdated.abort();
    };
  }, [path, body, to]);
  return { ...received, isCurrent: received.to === to };
}

/** Follows a text when it has stopped changing. */
export function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), SETTLE_MS / 2);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}
