import type { Micros } from "../../core/kernel/index.js";
import type { Process } from "../../sim/programs/runtime/index.js";
import type { Workload } from "../../sim/scenario/index.js";
import type { Reply } from "./protocols.js";
import type { Session } from "./session.js";

/** A port of the workload, on a host that has opened it. */
export interface Server {
  readonly host: string;
  readonly port: number;
}

export const CHANGE_KINDS = ["update", "delete"] as const;
export type ChangeKind = (typeof CHANGE_KINDS)[number];

export interface Entry {
  readonly key: string;
  readonly value: string;
  /** The reply to its write, if reads depend on replies. */
  readonly receipt?: Exchange;
  /** What the `write` of a module has returned. */
  readonly result?: unknown;
}

/** A request with its reply. */
export interface Exchange extends Reply, Entry {
  readonly request: string;
  /** The one that replied, after all redirects. */
  readonly server: Server;
  readonly at: Micros;
  /** That of the last request, after all redirects. */
  readonly path?: string | undefined;
  /** The host that a module has chosen in place of `server`. */
  readonly servedBy?: string | undefined;
  /** Absent for writes and reads. A delete has the value that must be gone. */
  readonly kind?: ChangeKind;
  /** A later update of this write that was not confirmed. */
  readonly possibleUpdate?: Exchange;
  /** Absent without a setup. */
  readonly session?: Session;
  /** In a session, a redirect led to another page, which may be the login. */
  readonly isDiverted?: boolean;
}

/** How the client writes and reads: with templates of requests, or through a module of the user's. */
export interface Access {
  /** Whether the client sees the servers' own replies. A module only returns or throws. */
  readonly hasReplies: boolean;
  write(server: Server, entry: Entry): Promise<Exchange>;
  read(server: Server, entry: Entry): Promise<Exchange>;
  has(kind: ChangeKind): boolean;
  /** @param session - one that sees the write */
  change(kind: ChangeKind, write: Exchange, session?: Session): Promise<Exchange>;
}

/** What templates and modules need of the client. */
export interface Sender {
  readonly process: Process;
  readonly workload: Workload;
  readonly now: Micros;
  readonly servers: readonly Server[];
  sleep(time: Micros): Promise<void>;
  send(server: Server, line: string, headers: readonly string[]): Promise<Reply>;
  target(
    from: Server,
    reply: Pick<Reply, "location">,
  ): { readonly server: Server; readonly path: string } | null;
  reflects(read: Exchange, write: Exchange): boolean;
}
