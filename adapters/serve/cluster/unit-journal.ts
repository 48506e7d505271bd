import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import type { Simulation } from "../../../sim/simulation/index.js";

/** A line that the systemd of a simulated machine logged about a unit. Simulated programs log nothing themselves. */
export interface JournalEntry {
  /** Position in the journal, rising. */
  readonly cursor: number;
  /** By the machine's clock, in µs since 1970. */
  readonly at: Micros;
  readonly host: string;
  readonly unit: string;
  /** Number of the machine's boot, from 1. */
  readonly boot: number;
  readonly message: string;
}

/** Entries kept per unit and machine; older ones are dropped. */
const ENTRIES_MAX = 1_000;

/** The journals of simulated machines, derived from the unit and job facts of a run. */
export class UnitJournal {
  readonly #clockOf: (host: string) => Micros;
  readonly #entries = new Map<string, JournalEntry[]>();
  readonly #boots = new Map<string, number>();
  /** Units waiting for an automatic restart. */
  readonly #restarting = new Set<string>();
  /** Active state of units that are active, or that have changed it since their last job ended. */
  readonly #moved = new Map<string, string>();
  #cursor = 0;

  /** @param clockOf - reads a machine's clock */
  constructor(clockOf: (host: string) => Micros) {
    this.#clockOf = clockOf;
  }

  /** Adds what the next record of the run shows. */
  note({ host, kind, data }: LogRecord): void {
    if (kind === "host.up") this.#boots.set(host, (this.#boots.get(host) ?? 0) + 1);
    const unit = text(data, "unit");
    const key = `${host} ${unit}`;
    const waited = this.#restarting.has(key);
    if (kind === "systemd.unit") {
      if (text(data, "sub") === "auto-restart") this.#restarting.add(key);
      else this.#restarting.delete(key);
    }
    const message = this.#messageOf(kind, data, unit, key, waited);
    if (message === null || unit === "") return;
    const entries = this.#entries.getOrInsert(key, []);
    const boot = this.#boots.get(host) ?? 1;
    entries.push({ cursor: ++this.#cursor, at: this.#clockOf(host), host, unit, boot, message });
    if (entries.length > ENTRIES_MAX) entries.shift();
  }

  #messageOf(
    kind: string,
    data: unknown,
    unit: string,
    key: string,
    waited: boolean,
  ): string | null {
    switch (kind) {
      case "systemd.unit":
        this.#moved.set(key, text(data, "active"));
        return ofState(unit, text(data, "active"), text(data, "sub"), text(data, "result"), waited);
      case "systemd.job": {
        const [job, result] = [text(data, "job"), text(data, "result")];
        const isSkipped = job === "start" && result === "done" && !this.#moved.has(key);
        if (this.#moved.get(key) !== "active") this.#moved.delete(key);
        if (isSkipped) return `${unit} was skipped because of an unmet condition check.`;
        return ofJob(unit, job, result);
      }
      case "fleet.task-failed": {
        const reason = text(data, "message");
        const failed = text(data, "task") === "StartUnit" ? "start" : "load";
        return reason === "" ? null : `Failed to ${failed} ${unit}: ${reason}`;
      }
      default:
        return null;
    }
  }

  /** Returns the entries of a unit on a host, oldest first. */
  of(host: string, unit: string): readonly JournalEntry[] {
    return this.#entries.get(`${host} ${unit}`) ?? [];
  }
}

/** Reads a machine's clock at this point of a run, in µs since 1970. */
export function clockOf(simulation: Simulation, host: string): Micros {
  return simulation.clocks[simulation.nodeNamed(host)]?.read(simulation.at) ?? simulation.at;
}

/** The message that systemd 252 logs when a unit enters a state; null where only the end of its job is logged. */
function ofState(
  unit: string,
  active: string,
  sub: string,
  result: string,
  waited: boolean,
): string | null {
  switch (active) {
    case "activating":
      if (sub === "auto-restart") return `${unit}: Scheduled restart job.`;
      return sub === "start-post" ? null : `Starting ${unit}...`;
    case "deactivating":
      return sub.startsWith("stop-") ? null : `Stopping ${unit}...`;
    case "failed":
      return `${unit}: Failed with result '${result}'.`;
    case "inactive":
      // The restart job stops the unit first, although it isn't running.
      return waited ? `Stopped ${unit}.` : `${unit}: Deactivated successfully.`;
    default:
      return null;
  }
}

function ofJob(unit: string, job: string, result: string): string | null {
  switch (`${job} ${result}`) {
    case "start done":
    case "restart done":
      return `Started ${unit}.`;
    case "stop done":
      return `Stopped ${unit}.`;
    case "reload done":
      return `Reloaded ${unit}.`;
    case "start dependency":
      return `Dependency failed for ${unit}.`;
    case "start failed":
    case "start timeout":
    case "restart failed":
      return `Failed to start ${unit}.`;
    default:
      return null;
  }
}

function text(data: unknown, name: string): string {
  if (data === null || typeof data !== "object") return "";
  const value: unknown = Object.entries(data).find(([key]) => key === name)?.[1];
  return typeof value === "string" ? value : "";
}
