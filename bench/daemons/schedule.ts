import assert from "node:assert";
import type {
  DaemonCopy,
  DaemonDefinition,
  DaemonEffect,
  DaemonFact,
  DaemonStimulus,
} from "../../check/index.js";

interface Message {
  readonly kind: string;
}
type Stimulus = DaemonStimulus<Message, object>;

interface Host {
  readonly daemon: DaemonDefinition<unknown, Message, object>;
  readonly argv: readonly string[];
  readonly peers: readonly string[];
  state?: unknown;
  stored?: object;
  isStalled?: boolean;
}

interface Delivery {
  /** Messages of this kind are lost. */
  readonly lose?: string;
  /** All messages after the first of this kind are lost. */
  readonly until?: string;
}

/** Steps daemons by hand. It shows the harm of a mistake without the simulator, whose search is what the mistake measures. */
export class Schedule {
  /** The value of each fact so far. */
  readonly said: unknown[] = [];
  readonly #hosts = new Map<string, Host>();
  #mail: { readonly from: string; readonly to: string; readonly message: Message }[] = [];

  /** Starts copies on hosts with the names that a cluster gives them. */
  add<State, Sent, Stored>(
    definition: DaemonDefinition<State, Sent, Stored>,
    copies: number,
    args: readonly string[],
  ): void {
    const daemon = definition as unknown as Host["daemon"];
    const peers = Array.from({ length: copies }, (_, index) => `${daemon.program}-${index + 1}`);
    for (const name of peers) {
      this.#hosts.set(name, { daemon, argv: [daemon.program, ...args], peers });
      this.restart(name);
    }
  }

  /** Fires a timer, and delivers messages in order until none is left. Only this host and `reached` get any. */
  fire(
    name: string,
    timer: string,
    reached: readonly string[],
    { lose, until }: Delivery = {},
  ): void {
    this.#step(name, { kind: "timer", timer });
    for (const { from, to, message } of this.#mail) {
      if (message.kind === lose || (to !== name && !reached.includes(to))) continue;
      this.#step(to, { kind: "message", from, message });
      if (message.kind === until) break;
    }
    this.#mail = [];
  }

  /** No store of this host reaches its disk until it restarts. */
  stall(name: string): void {
    this.#host(name).isStalled = true;
  }

  restart(name: string): void {
    const host = this.#host(name);
    const { argv, peers, stored } = host;
    host.isStalled = false;
    host.state = host.daemon.create({
      host: name,
      argv,
      peers,
      stored,
      seed: 0,
    } as DaemonCopy<object>);
    this.#step(name, { kind: "start" });
  }

  #host(name: string): Host {
    const host = this.#hosts.get(name);
    assert(host !== undefined, `no host ${name}`);
    return host;
  }

  #step(name: string, stimulus: Stimulus): void {
    const host = this.#host(name);
    const facts: DaemonFact[] = [];
    const effects: DaemonEffect<Message, object>[] = [];
    host.daemon.step(host.state, stimulus, 0 as Parameters<Host["daemon"]["step"]>[2], {
      facts,
      effects,
    });
    this.said.push(...facts.map(({ value }) => value));
    for (const effect of structuredClone(effects)) {
      if (effect.kind === "send")
        this.#mail.push({ from: name, to: effect.to, message: effect.message });
      if (effect.kind !== "store" || host.isStalled) continue;
      host.stored = effect.value;
      this.#step(name, { kind: "stored", value: effect.value });
    }
  }
}
