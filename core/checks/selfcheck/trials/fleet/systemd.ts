import { type Generator, type Micros, nextBelow, pick, SECOND } from "../../../../kernel/index.js";
import type { SystemdReply, SystemdRequest, UnitStatus } from "../../../../models/systemd/index.js";

type Phase = "inactive" | "activating" | "active" | "deactivating";

/** A unit that systemd has in memory. */
interface Unit {
  /** The file as systemd has last read it. */
  definition: string;
  phase: Phase;
  /** The definition that its process was started with; null without a process. */
  runs: string | null;
  /** Whether it stays active although its main process has ended. */
  hasExited: boolean;
  /** It starts again as soon as it has stopped. */
  startsAgain: boolean;
  /** Counts the changes of its phase. A timer of an earlier phase has no effect. */
  changes: number;
}

/** What systemd needs from its host. */
export interface SystemdHost {
  later(delay: Micros, run: () => void): void;
  changed(status: UnitStatus): void;
}

const DONE: SystemdReply = { ok: true, call: "done" };

/**
 * A small systemd for fleet's trials. Units can take time to start and to stop. They run the definition that systemd
 * has read last, which it keeps until it is told to read the files again, as if other units referred to them.
 */
export class TrialSystemd {
  /** The unit files by name. */
  readonly files = new Map<string, string>();
  readonly #units = new Map<string, Unit>();
  readonly #g: Generator;
  readonly #host: SystemdHost;
  /** How long a unit may take to stop. */
  readonly #slowest: Micros;

  constructor(g: Generator, host: SystemdHost, slowest: Micros) {
    this.#g = g;
    this.#host = host;
    this.#slowest = slowest;
  }

  /** The definitions of the units that have a process. */
  running(): ReadonlyMap<string, string> {
    const running = new Map<string, string>();
    for (const [name, { runs }] of this.#units) if (runs !== null) running.set(name, runs);
    return running;
  }

  /** The states as `systemctl` shows them. */
  status(name: string): UnitStatus {
    const unit = this.#units.get(name);
    const phase = unit?.phase ?? "inactive";
    const subStates = {
      inactive: "dead",
      activating: "start",
      active: unit?.hasExited ? "exited" : "running",
      deactivating: "stop-sigterm",
    };
    return {
      name,
      description: name,
      loadState: this.files.has(name) || unit !== undefined ? "loaded" : "not-found",
      activeState: phase,
      subState: subStates[phase],
    };
  }

  request(request: SystemdRequest): SystemdReply {
    switch (request.call) {
      case "read-units": {
        const files = [...this.files].map(([name, text]) => ({ name, text }));
        return { ok: true, call: "files", files };
      }
      case "write-unit":
        this.files.set(request.unit, request.text);
        return DONE;
      case "remove-unit":
        this.files.delete(request.unit);
        return DONE;
      case "daemon-reload":
        for (const [name, unit] of this.#units) {
          const text = this.files.get(name);
          if (text !== undefined) unit.definition = text;
          else if (unit.phase === "inactive") this.#units.delete(name);
        }
        return DONE;
      case "list-units": {
        const known = (request.units ?? []).filter(
          (name) => this.files.has(name) || this.#units.has(name),
        );
        return { ok: true, call: "units", units: known.map((name) => this.status(name)) };
      }
      case "start":
        return this.#start(request.unit);
      case "stop":
        return this.#stop(request.unit);
      case "enable":
        return { ok: true, call: "enabled", carriesInstallInfo: true };
      default:
        return DONE;
    }
  }

  /** A process ends by itself. Returns whether there was one. */
  end(name: string): boolean {
    const unit = this.#units.get(name);
    if (unit?.phase !== "active") return false;
    this.#enter(name, unit, "inactive");
    return true;
  }

  #start(name: string): SystemdReply {
    const text = this.files.get(name);
    let unit = this.#units.get(name);
    if (unit === undefined) {
      if (text === undefined) {
        const error = "org.freedesktop.systemd1.NoSuchUnit";
        return { ok: false, error, message: `Unit ${name} not found.` };
      }
      unit = {
        definition: text,
        phase: "inactive",
        runs: null,
        hasExited: false,
        startsAgain: false,
        changes: 0,
      };
      this.#units.set(name, unit);
    }
    if (unit.phase === "deactivating") unit.startsAgain = true;
    else if (unit.phase === "inactive") this.#run(name, unit);
    return { ok: true, call: "queued", job: 1 };
  }

  #run(name: string, unit: Unit): void {
    unit.startsAgain = false;
    unit.runs = unit.definition;
    const delay = pick(this.#g, [0, 0, 0, 2 * SECOND]);
    this.#enter(name, unit, delay === 0 ? "active" : "activating");
    if (delay > 0) this.#after(delay, unit, () => this.#enter(name, unit, "active"));
  }

  #stop(name: string): SystemdReply {
    const unit = this.#units.get(name);
    if (unit === undefined && !this.files.has(name)) {
      const error = "org.freedesktop.systemd1.NoSuchUnit";
      return { ok: false, error, message: `Unit ${name} not loaded.` };
    }
    if (unit !== undefined) unit.startsAgain = false;
    if (unit?.phase === "active" || unit?.phase === "activating") {
      this.#enter(name, unit, "deactivating");
      const isSlow = nextBelow(this.#g, 3) === 0;
      const delay = isSlow ? nextBelow(this.#g, this.#slowest) : 10_000;
      this.#after(delay, unit, () => {
        if (unit.startsAgain) this.#run(name, unit);
        else this.#enter(name, unit, "inactive");
      });
    }
    return { ok: true, call: "queued", job: 1 };
  }

  #after(delay: Micros, unit: Unit, run: () => void): void {
    const { changes } = unit;
    this.#host.later(delay, () => {
      if (unit.changes === changes) run();
    });
  }

  #enter(name: string, unit: Unit, phase: Phase): void {
    unit.phase = phase;
    unit.changes++;
    if (phase === "inactive") unit.runs = null;
    unit.hasExited = false;
    this.#host.changed(this.status(name));
    if (phase !== "active") return;
    // Only the sub state changes, as with RemainAfterExit=.
    this.#after(3 * SECOND, unit, () => {
      unit.hasExited = true;
      this.#host.changed(this.status(name));
    });
  }
}
