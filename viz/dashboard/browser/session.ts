import { createContext, useContext } from "react";
import type { Identity, Overview } from "../../../core/dashboard/index.js";
import type { Change } from "../../../core/operate/update-server/index.js";
import { pathOf, RequestError, request } from "./client.js";

/** How times are shown: in the reader's zone, in UTC, or since the start of a simulated run. */
export type Clock = "local" | "utc" | "run";

/** What every part of the page may use. */
export interface Session {
  readonly overview: Overview;
  readonly identity: Identity;
  readonly clock: Clock;
  /** Whether this user can make such a change here. */
  can(kind: Change["kind"]): boolean;
  /** Shows the result of an action. A failure stays until it is dismissed. */
  report(text: string, isFailure?: boolean): void;
}

export const SessionContext = createContext<Session | null>(null);

export function useSession(): Session {
  const session = useContext(SessionContext);
  if (session === null) throw new Error("a part of the page is outside of its frame");
  return session;
}

const WRITE_MS_MAX = 30_000;

/** Sends a change or a command. @throws RequestError */
export async function write<T>(route: "change" | "control", body: object): Promise<T> {
  try {
    return await request<T>(pathOf(route), JSON.stringify(body), AbortSignal.timeout(WRITE_MS_MAX));
  } catch (error) {
    if (!(error instanceof RequestError) || error.status !== 0) throw error;
    const doubt = "It is unknown whether the change was made. Check the activity before you retry.";
    throw new RequestError(0, `${error.message} ${doubt}`);
  }
}
