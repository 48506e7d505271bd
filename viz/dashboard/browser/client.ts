import { DASHBOARD_ROUTES } from "../../../core/dashboard/index.js";
import { type Query, queryText } from "./address.js";

/** A request that was refused. The status is 0 if the server didn't reply. */
export class RequestError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** A text that all tabs share, and that outlasts them if the browser allows it. "" if there is none. */
export function stored(name: string): { get(): string; set(text: string): void } {
  const key = `orrery ${location.pathname} ${name}`;
  let fallback = "";
  return {
    get() {
      try {
        return localStorage.getItem(key) ?? fallback;
      } catch {
        return fallback;
      }
    },
    set(text) {
      try {
        localStorage.setItem(key, text);
      } catch {
        fallback = text;
      }
    },
  };
}

export const token = stored("token");

/** Stores the token of `#token=…` and removes it, so that nobody pastes it with the address. Returns whether there was one. */
export function takeTokenFromAddress(): boolean {
  const given = /^#token=([!-~]*)$/.exec(location.hash)?.[1];
  if (given === undefined) return false;
  token.set(given);
  history.replaceState(null, "", "#/");
  return true;
}

export function pathOf(route: keyof typeof DASHBOARD_ROUTES, query: Query = {}): string {
  return `ui/${DASHBOARD_ROUTES[route]}${queryText(query)}`;
}

/** Sends a GET, or with a body in JSON a POST. @throws RequestError */
export async function request<T>(
  path: string,
  body: string | null = null,
  signal: AbortSignal | null = null,
): Promise<T> {
  const headers = {
    ...(token.get() === "" ? {} : { Authorization: `Bearer ${token.get()}` }),
    ...(body === null ? {} : { "Content-Type": "application/json" }),
  };
  const method = body === null ? "GET" : "POST";
  const response = await fetch(path, { method, headers, body, signal }).catch(() => {
    throw new RequestError(0, "The server does not reply.");
  });
  const answer = await response.json().catch(() => null);
  if (response.ok && answer !== null) return answer;
  const foreign = `Got status ${response.status}, but no reply of Orrery. Check the proxy, or reload the page.`;
  throw new RequestError(response.status, answer?.message ?? foreign);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
