import { type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import type { World } from "./world.js";

/** A transfer to a host. */
export interface Flow {
  readonly node: NodeIndex;
  readonly id: number;
  readonly cause: number;
  /** Remaining bytes. */
  left: number;
  /** Bytes per second, since the last change of any transfer. */
  rate: number;
}

/** Rates are in bytes per second. */
export interface LineSettings {
  /** What all hosts can receive together. */
  readonly capacity: number;
  /** What one host can receive. */
  readonly hostCapacity: number;
  /** Whether a host is connected. Without a connection its transfers wait. Absent if it always is. */
  isOpen?(node: NodeIndex): boolean;
  completed(flow: Flow): void;
}

/** Interval between checks for links that were cut or restored. */
const LINK_CHECK_INTERVAL: Micros = SECOND;

/**
 * The line from a server to all hosts. Transfers share it, and those to one host share the host's capacity, both with
 * max-min fairness.
 */
export class SharedLine {
  readonly #world: World;
  readonly #settings: LineSettings;
  #flows: Flow[] = [];
  #settledAt: Micros = 0;
  /** Increases when rates change. Completion times that were calculated before are stale. */
  #generation = 0;

  constructor(world: World, settings: LineSettings) {
    this.#world = world;
    this.#settings = settings;
  }

  get flows(): readonly Flow[] {
    return this.#flows;
  }

  begin(flow: Flow): void {
    this.#settle();
    this.#flows.push(flow);
    this.#updateRates();
  }

  /** Removes transfers and returns them. The others share the free bandwidth. */
  drop(which: (flow: Flow) => boolean): Flow[] {
    this.#settle();
    const gone = this.#flows.filter(which);
    this.#flows = this.#flows.filter((flow) => !which(flow));
    this.#updateRates();
    return gone;
  }

  /** Cancels all transfers to a host that has lost power. */
  forget(node: NodeIndex): void {
    if (this.#flows.some((flow) => flow.node === node)) this.drop((flow) => flow.node === node);
  }

  /** Subtracts the bytes that were sent since the last change. */
  #settle(): void {
    const elapsed = this.#world.at - this.#settledAt;
    this.#settledAt = this.#world.at;
    for (const flow of this.#flows) flow.left -= Math.floor((flow.rate * elapsed) / 1_000_000);
  }

  /** Calculates the rates of all transfers, and when the first one completes. */
  #updateRates(): void {
    const generation = ++this.#generation;
    const { isOpen } = this.#settings;
    const open = this.#flows.filter(({ node }) => isOpen?.(node) ?? true);
    for (const flow of this.#flows) flow.rate = 0;
    share(open, this.#settings);
    if (this.#flows.length === 0) return;
    const ends = open.map(({ left, rate }) => Math.ceil((left * 1_000_000) / Math.max(1, rate)));
    const latest = isOpen === undefined ? Number.MAX_SAFE_INTEGER : LINK_CHECK_INTERVAL;
    this.#world.schedule(this.#world.at + Math.max(0, Math.min(latest, ...ends)), () => {
      if (this.#generation === generation) this.#completeTransfers();
    });
  }

  #completeTransfers(): void {
    this.#settle();
    const done = this.#flows.filter(({ left }) => left <= 0);
    this.#flows = this.#flows.filter(({ left }) => left > 0);
    for (const flow of done) this.#settings.completed(flow);
    this.#updateRates();
  }
}

/** Sets max-min fair rates: the other hosts share the bandwidth that a slower host does not use. */
function share(flows: readonly Flow[], { capacity, hostCapacity }: LineSettings): void {
  const byHost = Map.groupBy(flows, ({ node }) => node);
  // Hosts with many transfers have the lowest rate for each, so they come first.
  const hosts = [...byHost.values()].sort((left, right) => right.length - left.length);
  let free = capacity;
  let waiting = flows.length;
  for (const own of hosts) {
    const rate = Math.max(
      1,
      Math.min(Math.floor(hostCapacity / own.length), Math.floor(free / waiting)),
    );
    for (const flow of own) flow.rate = rate;
    free -= rate * own.length;
    waiting -= own.length;
  }
}
