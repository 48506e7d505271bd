import type { HostFact, HostState } from "../../core/host/index.js";
import { HOUR, type Micros } from "../../core/kernel/index.js";
import type { Scenario } from "../scenario/index.js";

/** The states of an updater that only look for an update. */
const LOOKING: ReadonlySet<string> = new Set([
  "CHECKING_FOR_UPDATE",
  "REPORTING_ERROR_EVENT",
  "IDLE",
]);

/** Less than this, summed over all hosts, leaves few checks for updates and few checkpoints. */
const LONG: Micros = 100 * HOUR;

/** Null if the log has everything. */
export const abridgedFor = ({ quietTime, duration, hosts }: Scenario): Abridged | null =>
  quietTime === "skip" && duration * hosts.length > LONG ? new Abridged() : null;

/** Decides what the log of a long run leaves out, so that it grows with what changes. Invariants still see everything. */
export class Abridged {
  /** The hosts whose updater was last recorded as idle. */
  readonly #idle = new Set<string>();
  /** Whether each host was up at the last checkpoint. */
  readonly #wasUp: boolean[] = [];

  /** Whether a fact is only a step of a check for updates that begins and ends idle. Its result has a fact of its own. */
  omits(host: string, fact: HostFact): boolean {
    if (fact.kind === "host.down") this.#idle.delete(host);
    if (fact.kind !== "update.status") return false;
    if (this.#idle.has(host) && LOOKING.has(fact.status)) return true;
    if (fact.status === "IDLE") this.#idle.add(host);
    else this.#idle.delete(host);
    return false;
  }

  /** The hosts of the next checkpoint: the members, and those that have gone up or down. */
  changed(hosts: readonly HostState[]): HostState[] {
    return hosts.filter(({ member, power }, node) => {
      const wasUp = this.#wasUp[node];
      this.#wasUp[node] = power === "up";
      return member !== null || wasUp !== (power === "up");
    });
  }
}
