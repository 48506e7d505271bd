import {
  chance,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  SECOND,
} from "../../../core/kernel/index.js";
import {
  applyV2Command,
  createV2Store,
  type EtcdCall,
  type EtcdReply,
  parseV2Request,
  type V2Notice,
  type V2Request,
  v2Expire,
  v2Watch,
} from "../../../core/models/etcd/index.js";

const HALF = 500_000;

/** An etcd store and a clock for one case. Up to `reliableFrom`, many requests or replies are lost. */
export class LossyStore {
  now: Micros = 0;
  reliableFrom: Micros = 0;
  readonly #g: Generator;
  readonly #store = createV2Store();
  readonly #queue: { readonly at: Micros; readonly run: () => void }[] = [];
  readonly #watchers = new Map<number, (reply: EtcdReply) => void>();
  #watches = 0;

  constructor(g: Generator) {
    this.#g = g;
  }

  later(delay: Micros, run: () => void): void {
    const event = { at: this.now + delay, run };
    let at = this.#queue.length;
    while (at > 0 && (this.#queue[at - 1]?.at ?? 0) > event.at) at--;
    this.#queue.splice(at, 0, event);
  }

  run(end: Micros): void {
    for (let next = this.#queue[0]; next !== undefined && next.at <= end; next = this.#queue[0]) {
      this.#queue.shift();
      this.#advance(next.at);
      next.run();
    }
    this.#advance(end);
  }

  #advance(to: Micros): void {
    this.now = to;
    const notices: V2Notice[] = [];
    v2Expire(this.#store, to, to, notices);
    this.#notify(notices);
  }

  #notify(notices: readonly V2Notice[]): void {
    for (const { id, response } of notices) {
      const watcher = this.#watchers.get(id);
      this.#watchers.delete(id);
      watcher?.(response);
    }
  }

  /** Answers a request at once. */
  request(request: V2Request): EtcdReply {
    const parsed = parseV2Request(request, this.now);
    if (!parsed.ok) return parsed.failure;
    if (parsed.command.op === "watch") throw new Error("a watch is not answered at once");
    const notices: V2Notice[] = [];
    const reply = applyV2Command(this.#store, parsed.command, this.now, notices);
    this.#notify(notices);
    return reply;
  }

  /** Handles the call of a machine. It may be lost. */
  call({ request, timeout }: EtcdCall, answer: (reply: EtcdReply) => void): void {
    const latency = MILLISECOND + nextBelow(this.#g, 50 * MILLISECOND);
    const patience = timeout ?? 5 * SECOND;
    const lost = { ok: false, unreachable: "timeout" } as const;
    const isLost = this.now < this.reliableFrom && chance(this.#g, HALF);
    if (isLost && chance(this.#g, HALF)) this.later(patience, () => answer(lost));
    else if (request.op === "watch") this.#watch(request, patience, answer);
    else {
      this.later(latency, () => {
        const reply = this.request(request);
        this.later(isLost ? patience : latency, () => answer(isLost ? lost : reply));
      });
    }
  }

  #watch(
    { key, recursive = false, waitIndex = 0 }: V2Request & { readonly op: "watch" },
    patience: Micros,
    answer: (reply: EtcdReply) => void,
  ): void {
    const id = ++this.#watches;
    const reply = (found: EtcdReply) => this.later(MILLISECOND, () => answer(found));
    const past = v2Watch(this.#store, id, key, recursive, false, waitIndex);
    if (past !== null) {
      reply(past);
      return;
    }
    this.#watchers.set(id, reply);
    this.later(patience, () => {
      if (this.#watchers.delete(id)) answer({ ok: false, unreachable: "timeout" });
    });
  }
}
