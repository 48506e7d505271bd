/** Takes the requests of drivers to the real API of Kubernetes. That runs in the programs' thread, and only facts reach both sides alike. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import {
  type DrainPolicy,
  type NodeEffect,
  type NodeReply,
  unansweredNode,
} from "../../core/operate/rollout/index.js";
import type { World } from "../world/index.js";

/** Longer than the 10 s that a webhook has by default. */
const TIMEOUT: Micros = 15 * SECOND;

/** The data of the fact `api.asked`. */
export interface ApiQuestion {
  readonly id: number;
  readonly effect: NodeEffect;
  readonly policy: DrainPolicy;
}

/** The data of the fact `api.answered`. */
interface ApiAnswer {
  readonly id: number;
  readonly reply: NodeReply;
}

export class RealApi {
  /** By id, who waits for the answer. */
  readonly #open = new Map<number, (reply: NodeReply) => void>();
  #count = 0;

  constructor(private readonly world: World) {
    // Not at once, because other listeners have not had the fact yet.
    world.listen((_host, kind, data) => {
      if (kind === "api.answered") world.schedule(world.at, () => this.#close(data as ApiAnswer));
    });
  }

  ask(effect: NodeEffect, policy: DrainPolicy, onReply: (reply: NodeReply) => void): void {
    const { world } = this;
    const id = ++this.#count;
    const reply = unansweredNode(effect, "the API of Kubernetes does not answer");
    this.#open.set(id, onReply);
    world.schedule(world.at + TIMEOUT, () => this.#close({ id, reply }));
    world.record(effect.host, "api.asked", { id, effect, policy } satisfies ApiQuestion, null);
  }

  #close({ id, reply }: ApiAnswer): void {
    const onReply = this.#open.get(id);
    this.#open.delete(id);
    onReply?.(reply);
  }
}
