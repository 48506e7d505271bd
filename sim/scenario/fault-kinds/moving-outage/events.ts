/** Turns what servers do into the events that moves wait for. It knows no protocol, and reads neither messages nor printed lines. */
import { MILLISECOND, type Micros, type NodeIndex } from "../../../../core/kernel/index.js";
import { fieldsOf } from "../../../../core/view/index.js";
import type { Activity, Stage } from "../../stage.js";

/**
 * Something that the server `node` has just done, or the damage to one of its files.
 *
 * The `leg` of a message is its place in a chain of messages, each of which answers the one before. A heartbeat and its reply have
 * the legs 1 and 2. A third leg shows that something is being settled: a new leader's first message follows a request for votes and
 * a vote, and a follower that catches up needs many legs.
 */
export type ServerEvent = { readonly node: NodeIndex } & (
  | { readonly kind: "message"; readonly leg: number }
  | { readonly kind: "sync" | "confirmed" | "damage" }
);

/** A message counts as the answer to one that its sender was sent so shortly before. That covers the way and a few usual syncs. */
const ANSWER_TIME: Micros = 15 * MILLISECOND;
/** With each message, the weight of all earlier ones shrinks to this share. */
const FADING = 7 / 8;

interface Options {
  readonly servers: readonly NodeIndex[];
  /** The most that a fault adds to a sync, and so to an answer. */
  readonly syncDelay: Micros;
  /** What a victim of the outage does is no event, because it settles nothing. */
  isVictim(node: NodeIndex): boolean;
  report(event: ServerEvent): void;
}

export class ServerEvents {
  /** The unit whose program has last been active on each server. */
  readonly units = new Map<NodeIndex, string>();
  /** The bytes that each server has sent to the others, with more weight on the latest. */
  readonly #sent = new Map<NodeIndex, number>();
  /** The latest message to each server. */
  readonly #latest = new Map<NodeIndex, { readonly leg: number; readonly at: Micros }>();
  readonly #stops: readonly (() => void)[];

  constructor(
    private readonly world: Pick<Stage, "at" | "name" | "listen" | "activity">,
    private readonly options: Options,
  ) {
    this.#stops = [
      world.activity.listen((activity) => this.#noteActivity(activity)),
      world.listen((_host, kind, data) => {
        if (kind === "program.confirmed") this.#noteConfirmed(fieldsOf(data).server);
      }),
    ];
  }

  stop(): void {
    for (const stop of this.#stops) stop();
  }

  /** The one that has lately sent most to the others. In most protocols that is the leader, or a candidate. */
  busiestOf(servers: readonly NodeIndex[]): NodeIndex {
    const bytes = (node: NodeIndex): number => this.#sent.get(node) ?? 0;
    return servers.reduce((busiest, node) => (bytes(node) > bytes(busiest) ? node : busiest));
  }

  #isAtWork(node: NodeIndex): boolean {
    return this.options.servers.includes(node) && !this.options.isVictim(node);
  }

  #noteActivity(activity: Activity): void {
    const { node, unit } = activity;
    if (activity.kind === "damage") {
      if (this.options.servers.includes(node)) this.options.report({ kind: "damage", node });
      return;
    }
    this.units.set(node, unit);
    if (!this.#isAtWork(node)) return;
    if (activity.kind === "sync") this.options.report({ kind: "sync", node });
    else if (activity.to !== node && this.#isAtWork(activity.to))
      this.#noteMessage(node, activity.to, activity.bytes);
  }

  #noteMessage(node: NodeIndex, to: NodeIndex, bytes: number): void {
    const { at } = this.world;
    for (const [each, sum] of this.#sent) this.#sent.set(each, Math.floor(sum * FADING));
    this.#sent.set(node, (this.#sent.get(node) ?? 0) + bytes);
    const before = this.#latest.get(node);
    const isAnswer = before !== undefined && at - before.at <= ANSWER_TIME + this.options.syncDelay;
    const leg = isAnswer ? before.leg + 1 : 1;
    this.#latest.set(to, { leg, at });
    this.options.report({ kind: "message", node, leg });
  }

  /** A proxy may confirm for the servers, so any host counts. */
  #noteConfirmed(host: unknown): void {
    const node = this.options.servers.find((each) => this.world.name(each) === host) ?? -1;
    this.options.report({ kind: "confirmed", node });
  }
}
