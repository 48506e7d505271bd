import type {
  DiscoveryReply,
  RegistryEffect,
  RegistryRequest,
  RegistryStimulus,
} from "../../../core/models/discovery/index.js";

/** A discovery service as its clients see it: in this process, or in a simulation. */
export interface Registry {
  /**
   * Sends a request. `onReply` is called once, or repeatedly for a streaming watch; never before `ask` has
   * returned, nor after `hangUp`, which cancels the request.
   */
  ask(
    request: RegistryRequest["request"],
    onReply: (reply: DiscoveryReply) => void,
  ): { hangUp(): void };
  /** Current index of the service's store. */
  index(): number;
}

/** A registry machine in this process: assigns IDs to requests and routes the replies to their callers. */
export class LocalRegistry implements Registry {
  readonly #deliver: (stimulus: RegistryStimulus) => void;
  readonly #index: () => number;
  readonly #asked = new Map<number, (reply: DiscoveryReply) => void>();
  #next: number;

  /**
   * @param deliver - delivers a stimulus to the machine
   * @param index - returns the index of its store
   * @param next - ID of the first request
   */
  constructor(deliver: (stimulus: RegistryStimulus) => void, index: () => number, next = 1) {
    this.#deliver = deliver;
    this.#index = index;
    this.#next = next;
  }

  index(): number {
    return this.#index();
  }

  ask(
    request: RegistryRequest["request"],
    onReply: (reply: DiscoveryReply) => void,
  ): { hangUp(): void } {
    const id = this.#next++;
    const stays = request.op === "watch" && request.stream === true;
    this.#asked.set(id, (reply) => {
      if (!stays || !reply.ok) this.#asked.delete(id);
      onReply(reply);
    });
    this.#deliver({ kind: "registry-request", id, request });
    return {
      hangUp: () => {
        if (this.#asked.delete(id)) this.#deliver({ kind: "registry-hangup", id });
      },
    };
  }

  /** Passes a reply of the machine to its caller, after the step that produced it. */
  perform({ id, reply }: RegistryEffect): void {
    queueMicrotask(() => this.#asked.get(id)?.(reply));
  }
}
