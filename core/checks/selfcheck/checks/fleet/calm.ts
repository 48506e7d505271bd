import type { HostState } from "../../../../host/index.js";
import { type Micros, SECOND } from "../../../../kernel/index.js";

/** Time after a fault, an outage of etcd or a restart of fleetd in which fleet may still be recovering. */
export const RECOVERY_MIN: Micros = 20 * SECOND;

/** Knows when fleet may be recovering from a fault, or from what operators have done. */
export class Calm {
  readonly #hosts: readonly HostState[];
  #faults = 0;
  readonly #outages = new Set<string>();
  #isCut = false;
  #disturbedUntil: Micros = 0;
  /** When operators last did something. */
  actedAt: Micros = Number.NEGATIVE_INFINITY;
  /** When a heartbeat may last have been lost. */
  lostWritesAt: Micros = 0;

  constructor(hosts: readonly HostState[]) {
    this.#hosts = hosts;
  }

  disturb(at: Micros, by: 1 | -1): void {
    this.#faults += by;
    this.#recoverFrom(at);
  }

  outage(what: string, lost: boolean, at: Micros): void {
    if (lost) this.#outages.add(what);
    else this.#outages.delete(what);
    this.#recoverFrom(at);
  }

  operate(action: string, at: Micros): void {
    this.actedAt = at;
    if (action === "partition") this.#isCut = true;
    if (action === "heal") this.#isCut = false;
    if (action === "heal" || action.startsWith("member") || action.startsWith("etcd")) {
      this.#recoverFrom(at);
    }
  }

  #recoverFrom(at: Micros): void {
    const ttl = Math.max(0, ...this.#hosts.map(({ fleet }) => fleet?.config.agentTtl ?? 0));
    this.#disturbedUntil = at + Math.max(RECOVERY_MIN, 2 * ttl);
  }

  isDisturbed(at: Micros): boolean {
    return this.#faults > 0 || this.#isCut || this.#outages.size > 0 || at < this.#disturbedUntil;
  }

  /** fleet doesn't repeat a heartbeat that is lost while an etcd member stops or another one leads. */
  loseWrites(at: Micros): void {
    this.lostWritesAt = at;
  }
}
