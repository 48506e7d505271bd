import type { EtcdReply, V2Request } from "../../../core/models/etcd/index.js";
import type { EtcdPort } from "./ports.js";

/** What happens to the units of a host that cannot be reached. */
export const LOST_HOST_POLICIES = ["fence", "keep", "move"] as const;
export type LostHostPolicy = (typeof LOST_HOST_POLICIES)[number];

/** A unit that an engine may not take from its machine. */
export interface HeldUnit {
  readonly unit: string;
  readonly machine: string;
  /** Name of the host; null if the machine may be one of the hosts that were never reached. */
  readonly host: string | null;
  /** Time until the host's fence has stopped the unit; null if it has no fence. */
  readonly forMs: number | null;
}

interface Machine {
  readonly host: string;
  phase: "joining" | "registered" | "lost";
  /** When its fence has stopped its units, unless it is renewed. */
  stoppedAtMs: number | null;
}

const TARGET = /\/job\/([^/]+)\/target$/;

/**
 * Keeps units where they are while they may still run there. To fleet a machine without presence is dead, but
 * here it may only have lost SSH.
 */
export class Custody {
  readonly #unreached: Set<string>;
  readonly #machines = new Map<string, Machine>();
  /** The machine on which each unit is held. */
  readonly #held = new Map<string, string>();
  /** The units whose removal has just been refused. The engine's next request would schedule them anew. */
  readonly #unremoved = new Set<string>();
  readonly #report: (held: HeldUnit) => void;
  readonly #nowMs: () => number;

  /** @param report - called once for each unit that is held */
  constructor(hosts: readonly string[], report: (held: HeldUnit) => void, nowMs: () => number) {
    this.#unreached = new Set(hosts);
    this.#report = report;
    this.#nowMs = nowMs;
  }

  /** Notes how far a host has come. */
  note(host: string, machine: string, phase: Machine["phase"]): void {
    this.#unreached.delete(host);
    const stoppedAtMs = this.#machines.get(machine)?.stoppedAtMs ?? null;
    this.#machines.set(machine, { host, phase, stoppedAtMs });
    if (phase !== "registered") return;
    for (const [unit, where] of this.#held) if (where === machine) this.#held.delete(unit);
  }

  /** Notes that the machine's fence is being renewed. */
  fenced(machine: string, stoppedInMs: number): void {
    const known = this.#machines.get(machine);
    if (known !== undefined) known.stoppedAtMs = this.#nowMs() + stoppedInMs;
  }

  /** True if a request would move a unit that has to stay. */
  refuses(request: V2Request): boolean {
    const unit = TARGET.exec(request.key)?.[1];
    if (unit === undefined) return false;
    if (request.op === "put" && this.#unremoved.has(unit)) return true;
    const machine = request.op === "delete" ? request.prevValue : this.#held.get(unit);
    if (machine === undefined || request.op === "get" || request.op === "watch") return false;
    const hold = this.#holdOf(machine);
    if (hold === null) this.#held.delete(unit);
    else if (this.#held.get(unit) !== machine && this.#machines.get(machine)?.phase !== "joining") {
      this.#held.set(unit, machine);
      this.#report({ unit, machine, ...hold });
    }
    return hold !== null;
  }

  /** An etcd in which such requests fail. The engine tries again in its next pass. */
  guard(etcd: EtcdPort): EtcdPort {
    return {
      call: (request, timeout, replied) => {
        const isRefused = this.refuses(request);
        const unit = TARGET.exec(request.key)?.[1] ?? "";
        if (isRefused && request.op === "delete") this.#unremoved.add(unit);
        else if (request.op === "delete" || request.op === "put") this.#unremoved.delete(unit);
        if (!isRefused) return etcd.call(request, timeout, replied);
        const later = setImmediate(() => replied(REFUSED));
        return { cancel: () => clearImmediate(later) };
      },
    };
  }

  #holdOf(machine: string): Pick<HeldUnit, "host" | "forMs"> | null {
    const known = this.#machines.get(machine);
    if (known === undefined) return this.#unreached.size === 0 ? null : { host: null, forMs: null };
    const { host, phase, stoppedAtMs } = known;
    if (phase === "registered") return null;
    if (phase === "joining" || stoppedAtMs === null) return { host, forMs: null };
    const forMs = stoppedAtMs - this.#nowMs();
    return forMs > 0 ? { host, forMs } : null;
  }
}

const REFUSED: EtcdReply = { ok: false, unreachable: "refused" };
