import { type HostState, type Packet, packetBytes } from "../../core/host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import type { Target } from "../scenario/index.js";
import type { World } from "../world/index.js";

/** Attempts before a request fails. */
const ATTEMPTS_MAX = 60;

/** A kind of server on the hosts, and how to send it requests. */
export interface Protocol<Request, Reply> {
  /** Result of a session whose request failed after all attempts. */
  readonly noAnswer: string;
  /** Time after which the request is sent to the next host. */
  readonly timeout: Micros;
  /** Whether the server runs on this host. */
  runsOn(host: HostState): boolean;
  /** Wraps a request in a packet. */
  packet(call: number, request: Request): Packet;
  /** Whether to retry after this reply, a second later at the next host. */
  isTransient(reply: Reply): boolean;
}

/** An operator's client. It sends each request to one host after another until one replies. */
export class RetryingClient<Request, Reply> {
  readonly #world: World;
  readonly #node: NodeIndex;
  readonly #protocol: Protocol<Request, Reply>;
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #nextCall = 1;

  /** @param node - node of the operator */
  constructor(world: World, node: NodeIndex, protocol: Protocol<Request, Reply>) {
    this.#world = world;
    this.#node = node;
    this.#protocol = protocol;
  }

  /** Handles a reply. */
  receive(call: number, reply: Reply): void {
    const waiting = this.#waiting.get(call);
    this.#waiting.delete(call);
    waiting?.(reply);
  }

  /**
   * Runs a session: a generator that yields requests and receives their replies.
   *
   * @param target - hosts that receive the requests, in turn, as far as the server runs on them
   * @param finish - called with the result of the session, or with the protocol's `noAnswer`
   */
  run(
    session: Generator<Request, string, Reply>,
    target: Target,
    finish: (result: string) => void,
  ): void {
    const advance = (next: IteratorResult<Request, string>) => {
      if (next.done === true) finish(next.value);
      else this.#request(next.value, target, 0, (reply) => advance(session.next(reply)), finish);
    };
    advance(session.next());
  }

  #request(
    request: Request,
    target: Target,
    attempt: number,
    answered: (reply: Reply) => void,
    gaveUp: (result: string) => void,
  ): void {
    const world = this.#world;
    const { noAnswer, timeout, runsOn, packet: packed, isTransient } = this.#protocol;
    if (attempt >= ATTEMPTS_MAX) {
      gaveUp(noAnswer);
      return;
    }
    const again = () => this.#request(request, target, attempt + 1, answered, gaveUp);
    const accepts = typeof target === "function" ? target : () => true;
    const present = world.hosts.filter(
      (host) => host.power === "up" && runsOn(host) && accepts(host),
    );
    const next = present[attempt % Math.max(present.length, 1)]?.config.index;
    const node = typeof target === "number" ? target : next;
    if (node === undefined) {
      world.schedule(world.at + timeout, again);
      return;
    }
    const call = this.#nextCall++;
    const packet = packed(call, request);
    this.#waiting.set(call, (reply) => {
      if (isTransient(reply)) world.schedule(world.at + SECOND, again);
      else answered(reply);
    });
    world.send(this.#node, node, packet, packetBytes(packet), -1);
    world.schedule(world.at + timeout, () => {
      if (this.#waiting.delete(call)) again();
    });
  }
}
