/** Decides which requests of a rehearsed rollout have failed, as the users of the service would see it. */
import type { Micros } from "../../core/kernel/index.js";
import type { Unserved } from "../../sim/runs/index.js";
import { type Client, hostOf } from "./client.js";
import type { Exchange, Server } from "./exchange.js";
import { isTimeout, replyText } from "./protocols.js";

/** One request, which may have gone to several servers. */
export interface Turn {
  /** Absent before the rollout, when failures do not count yet. */
  readonly number: number | undefined;
  readonly sent: Micros;
  /** The replies of the servers that did not serve it, in order. */
  readonly refusals: readonly Exchange[];
  /** The reply of the server that did. */
  readonly success: Exchange | undefined;
}

/** Enough for a status and its message. */
const QUOTED_MAX = 80;

/** A reply without its ids and addresses. */
function wordingOf(reply: Exchange): string {
  const text = replyText(reply);
  // The first four characters stay, because the digits of a status are no id.
  return text.slice(0, 4) + text.slice(4, QUOTED_MAX).replace(/\S*\d\S*/g, "#");
}

const tookNoConnection = ({ outcome, isUnconnected }: Exchange): boolean =>
  outcome === "closed" || isUnconnected === true;

/** Records the fact `program.unserved` for each failed request. */
export class Failures {
  /** What each server has said before the rollout, while it has served nothing. Null once it has. */
  readonly #standbyReplies = new Map<Server, string | null>();
  /** The requests that were served, in the order of their replies. */
  readonly #served: { readonly server: Server; readonly sent: Micros }[] = [];

  /** @param tick - the time between two requests */
  constructor(
    private readonly client: Client,
    private readonly tick: Micros,
  ) {}

  note(turn: Turn): void {
    const { number, sent, refusals, success } = turn;
    if (success !== undefined) this.#served.push({ server: success.server, sent });
    if (number === undefined) {
      this.#learn(turn);
      return;
    }
    const failure =
      refusals.find((reply) => !tookNoConnection(reply) && !this.#isOfStandby(reply)) ??
      (success !== undefined || this.#hadAlternative(turn) ? undefined : refusals[0]);
    if (failure === undefined) return;
    const { client } = this;
    const unserved: Unserved = {
      request: client.hide(failure.request),
      server: hostOf(failure),
      sent,
      got: client.quote(failure, QUOTED_MAX),
      ...(isTimeout(failure) && { isTimeout: true }),
      ...client.pods?.causes.whyFailed(sent),
    };
    client.record("program.unserved", { ...unserved, turn: number });
  }

  #learn({ refusals, success }: Turn): void {
    if (success === undefined) return;
    this.#standbyReplies.set(success.server, null);
    for (const reply of refusals) {
      const hasServed = this.#standbyReplies.get(reply.server) === null;
      if (!hasServed && reply.outcome !== "silent" && reply.outcome !== "closed")
        this.#standbyReplies.set(reply.server, wordingOf(reply));
    }
  }

  /** A replica that says READONLY sends its clients on, also when all is well. After a failover, the former primary says the same. */
  #isOfStandby(reply: Exchange): boolean {
    return [...this.#standbyReplies.values()].includes(wordingOf(reply));
  }

  /**
   * A host that is off refuses nothing, so its request waits, and is too late for the next server. A client with a list of endpoints
   * would have used another one, if that served in the same round of turns.
   */
  #hadAlternative({ sent, refusals }: Turn): boolean {
    const round = this.tick * this.client.servers.length;
    return this.#served.some(
      (other) =>
        other.sent >= sent &&
        other.sent < sent + round &&
        refusals.every(({ server }) => server !== other.server),
    );
  }
}
