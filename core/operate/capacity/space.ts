import { type Cards, cardsFit, returnCards, takeCards, tightestCard } from "./cards.js";
import type { Inventory, InventoryHost, PlacementRules, Resource } from "./inventory.js";
import type { Kind } from "./kinds.js";
import { accepts } from "./rules.js";

/** What can be undone. */
interface Step {
  readonly host: number;
  /** The pod that was placed or left; null if the host was removed. */
  readonly kind: Kind | null;
  readonly change: 1 | -1;
  readonly cards: readonly number[];
  readonly version: number;
}

type Apart = PlacementRules["apart"][number];

/** The free resources of all hosts while pods are placed and taken back. */
export class Space {
  readonly hosts: readonly InventoryHost[];
  readonly resources: readonly Resource[];
  /** Free amounts: those of the first host, then those of the next. Below 0 where pods requested more than there is. */
  readonly free: Float64Array;
  /** Hosts that changed, in order. A host is as it was when its version is. */
  readonly changes: number[] = [];
  readonly versions: Int32Array;
  /** The number of the resource `gpu`; -1 without one. */
  readonly gpu: number;
  readonly #cards: readonly (Cards | null)[];
  readonly #away: Uint8Array;
  readonly #sets = new Map<string, number>();
  readonly #accepting = new Map<string, Uint8Array>();
  readonly #steps: Step[] = [];
  #version = 0;

  constructor({ hosts, resources }: Pick<Inventory, "hosts" | "resources">) {
    this.hosts = hosts;
    this.resources = resources;
    this.free = new Float64Array(hosts.length * resources.length);
    hosts.forEach(({ capacity }, i) => {
      if (capacity !== null) this.free.set(capacity, i * resources.length);
    });
    this.versions = new Int32Array(hosts.length);
    this.gpu = resources.findIndex(({ name }) => name === "gpu");
    this.#cards = hosts.map(({ gpus }) => (gpus === undefined ? null : [...gpus]));
    // Nobody knows what fits on a host of unknown size.
    this.#away = Uint8Array.from(hosts, ({ capacity }) => (capacity === null ? 1 : 0));
  }

  /** What is left of the GPUs of a host; null if pods can't share them. */
  cards(host: number): Readonly<Cards> | null {
    return this.#cards[host] ?? null;
  }

  /** For each host, 1 if it takes new pods with these rules and 0 if not. Room and other pods don't matter. */
  accepting(rules: PlacementRules): Uint8Array {
    const { labels, tolerates } = rules;
    const isFree = labels.length + tolerates.length === 0;
    const id = isFree ? "" : JSON.stringify([labels, tolerates]);
    const known = this.#accepting.get(id);
    if (known !== undefined) return known;
    const accepting = Uint8Array.from(this.hosts, (host) => (accepts(host, rules) ? 1 : 0));
    this.#accepting.set(id, accepting);
    return accepting;
  }

  /** Whether a host was removed, or has an unknown size. */
  isAway(host: number): boolean {
    return this.#away[host] === 1;
  }

  freeOf(host: number, resource: number): number {
    return this.free[host * this.resources.length + resource] ?? 0;
  }

  /** Whether a host is there and has room for a pod, whatever its rules are. */
  hasRoom(host: number, requests: readonly number[]): boolean {
    if (this.#away[host] === 1) return false;
    const start = host * requests.length;
    for (let i = 0; i < requests.length; i++) {
      const request = requests[i] as number;
      if (request > 0 && request > (this.free[start + i] as number)) return false;
    }
    const cards = this.#cards[host];
    return cards == null || cardsFit(cards, requests[this.gpu] ?? 0);
  }

  /** Whether a pod must stay away from a host because of pods on it, in its rack or in its zone. */
  isApart(host: number, { rules }: Kind): boolean {
    return rules.apart.some((rule) => {
      const id = this.#setId(host, rule);
      return id !== null && (this.#sets.get(id) ?? 0) > 0;
    });
  }

  /** Null if the domain of the host is unknown, which forbids nothing. */
  #setId(host: number, { domain, set }: Apart): string | null {
    const name = domain === "host" ? host : this.hosts[host]?.[domain];
    return name == null ? null : `${domain} ${name} ${set}`;
  }

  /** Places a pod, also where it has no room. `card` is the GPU for a part of one; by default the fullest with room. */
  place(host: number, kind: Kind, card?: number): void {
    const cards = this.#cards[host] ?? null;
    const gpu = kind.requests[this.gpu] ?? 0;
    const taken = cards === null ? [] : takeCards(cards, gpu, card ?? tightestCard(cards, gpu));
    this.#did(host, kind, 1, taken);
  }

  /** Removes a host. Its pods must `leave`, so that others don't stay away from them. */
  remove(host: number): void {
    if (this.#away[host] === 1) return;
    this.#away[host] = 1;
    this.#did(host, null, 1, []);
  }

  /** Takes a pod from a removed host. */
  leave(host: number, kind: Kind): void {
    this.#did(host, kind, -1, []);
  }

  /** The present state, for `undo`. */
  get mark(): number {
    return this.#steps.length;
  }

  /** Returns to the state of a mark. */
  undo(mark: number): void {
    while (this.#steps.length > mark) {
      const step = this.#steps.pop();
      if (step === undefined) return;
      const { cards, change, host, kind, version } = step;
      if (kind === null) this.#away[host] = 0;
      else {
        this.#count(host, kind, change === 1 ? -1 : 1);
        returnCards(this.#cards[host] ?? [], kind.requests[this.gpu] ?? 0, cards);
      }
      this.versions[host] = version;
      this.changes.push(host);
    }
  }

  #did(host: number, kind: Kind | null, change: 1 | -1, cards: readonly number[]): void {
    this.#steps.push({ host, kind, change, cards, version: this.versions[host] ?? 0 });
    if (kind !== null) this.#count(host, kind, change);
    this.versions[host] = ++this.#version;
    this.changes.push(host);
  }

  #count(host: number, { requests, rules }: Kind, change: 1 | -1): void {
    const start = host * requests.length;
    for (let i = 0; i < requests.length; i++) {
      this.free[start + i] = (this.free[start + i] as number) - change * (requests[i] as number);
    }
    for (const rule of rules.apart) {
      const id = this.#setId(host, rule);
      if (id !== null) this.#sets.set(id, (this.#sets.get(id) ?? 0) + change);
    }
  }
}
