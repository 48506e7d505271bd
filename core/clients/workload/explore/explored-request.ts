import type { Micros } from "../../../kernel/index.js";
import type { ClientReply, ClientRequest, WatchMessage } from "../../../models/etcd/index.js";
import type { ExplorerFact } from "./facts.js";

/** One request of an explorer with everything that it received. */
export interface ExploredRequest {
  readonly client: string;
  readonly member: string;
  readonly request: ClientRequest;
  /** What it sent on the stream that the request opened. */
  readonly messages: readonly WatchMessage[];
  /** The user that it was logged in as; null for none. */
  readonly user: string | null;
  /** When the client received its token; 0 without a login. */
  readonly loginAt: Micros;
  /** When it had last used the token at this member: at least, and at most. */
  readonly tokenUsed: readonly [Micros, Micros];
  readonly asked: Micros;
  readonly told: { readonly at: Micros; readonly reply: ClientReply }[];
  /** When the client stopped waiting, and why; null if it did not. */
  hungUp: { readonly at: Micros; readonly why: "timeout" | "left" } | null;
}

/** Collects the requests of all explorers with their replies, in the order in which they began. */
export class ExploredRequests {
  readonly all: ExploredRequest[] = [];
  readonly #logins = new Map<string, Micros>();
  /** The last use of a token by each client at each member. */
  readonly #uses = new Map<string, readonly [Micros, Micros]>();
  readonly #open = new Map<string, ExploredRequest>();

  add(fact: ExplorerFact, at: Micros): void {
    const id = `${fact.client} ${fact.call}`;
    switch (fact.kind) {
      case "explorer.asked": {
        const { client, member, request, messages = [], user = null } = fact;
        const loginAt = this.#logins.get(client) ?? 0;
        const place = `${client} ${member}`;
        const [least, most] = this.#uses.get(place) ?? [0, 0];
        const tokenUsed = [Math.max(least, loginAt), Math.max(most, loginAt)] as const;
        this.#uses.set(place, [least, at]);
        const sent = { client, member, request, messages, user, loginAt, tokenUsed };
        const explored: ExploredRequest = { ...sent, asked: at, told: [], hungUp: null };
        this.all.push(explored);
        this.#open.set(id, explored);
        return;
      }
      case "explorer.told": {
        const { client, reply } = fact;
        const explored = this.#open.get(id);
        explored?.told.push({ at, reply });
        if (explored !== undefined && "header" in reply && usesToken(explored.request)) {
          this.#uses.set(`${client} ${explored.member}`, [explored.asked, at]);
        }
        const isLogin = "header" in reply && reply.result.op === "authenticate";
        if (isLogin) this.#logins.set(client, at);
        return;
      }
      case "explorer.hung-up": {
        const explored = this.#open.get(id);
        if (explored !== undefined) explored.hungUp = { at, why: fact.why };
        this.#open.delete(id);
      }
    }
  }
}

/** Whether a member looks at the token of every such request that it performs. */
function usesToken({ op }: ClientRequest): boolean {
  return op.startsWith("kv-") || op.startsWith("auth-");
}
