import { type Observable, Subject } from "rxjs";
import type { UnitStatus } from "../../../core/models/systemd/index.js";
import { BusError, type BusSignal } from "./bus.js";
import { readStatus, unitOfPath } from "./status.js";

/** A job or a process of a unit that did not end well. */
export interface UnitFailure {
  readonly unit: string;
  /** The request that queued the job, such as `start`; `run` for a result of the unit itself. */
  readonly what: string;
  /** systemd's word for it: `failed`, `dependency` or `timeout` of a job; `exit-code`, `signal`, … of a unit. */
  readonly result: string;
}

const SYSTEMD = "org.freedesktop.systemd1";
const SETTLE_MS = 50;

/** Results of jobs that are no failures. A job is `canceled` when a later one replaces it. */
const HARMLESS = ["done", "skipped", "canceled"];

/**
 * Follows some units by the signals of systemd. Others are ignored, because a host has hundreds, and a reload
 * reports a change of each.
 */
export class UnitFollower {
  readonly #list: (names: readonly string[]) => Promise<UnitStatus[]>;
  readonly #changes = new Subject<UnitStatus>();
  readonly #failures = new Subject<UnitFailure>();
  /** What was last reported of each followed unit. */
  readonly #units = new Map<string, { status: UnitStatus | null; result: string; job: string }>();
  /** Units with signals since they were last read. */
  readonly #stale = new Set<string>();
  #reloading = false;

  /** @param list - reads the units of these names that are loaded */
  constructor(
    signals: Observable<BusSignal>,
    list: (names: readonly string[]) => Promise<UnitStatus[]>,
  ) {
    this.#list = list;
    signals.subscribe({
      next: (signal) => this.#receive(signal),
      complete: () => {
        this.#changes.complete();
        this.#failures.complete();
      },
    });
  }

  get changes(): Observable<UnitStatus> {
    return this.#changes;
  }

  get failures(): Observable<UnitFailure> {
    return this.#failures;
  }

  follow(name: string): void {
    if (!this.#units.has(name)) this.#units.set(name, { status: null, result: "", job: "" });
  }

  forget(name: string): void {
    this.#units.delete(name);
  }

  /** Reports a failure of the unit's next job. Call it before the request, because the end may overtake the reply. */
  awaitJob(name: string, what: string): void {
    const unit = this.#units.get(name);
    if (unit !== undefined) unit.job = what;
  }

  #receive({ member, path, body }: BusSignal): void {
    if (member === "Reloading") this.#reloading = body[0] === true;
    else if (member === "UnitNew" || member === "UnitRemoved") this.#readSoon(String(body[0]));
    else if (member === "JobRemoved") this.#jobEnded(String(body[2]), String(body[3]));
    else if (member === "PropertiesChanged") this.#changed(unitOfPath(path) ?? "", body);
  }

  #jobEnded(name: string, result: string): void {
    const unit = this.#units.get(name);
    if (unit === undefined || unit.job === "" || result === "canceled") return;
    if (!HARMLESS.includes(result)) this.#failures.next({ unit: name, what: unit.job, result });
    unit.job = "";
  }

  /** Takes the states from the signal itself, because they may have passed by the time they are read. */
  #changed(name: string, [owner, changed]: readonly unknown[]): void {
    const unit = this.#units.get(name);
    if (unit === undefined) return;
    if (owner === `${SYSTEMD}.Unit`) this.#readSoon(name);
    // A reload builds each unit anew, and reports the half-built ones too.
    if (this.#reloading) return;
    const active = textIn(changed, "ActiveState");
    const sub = textIn(changed, "SubState");
    if (active !== null && sub !== null) {
      const { description, loadState } = unit.status ?? unloaded(name);
      this.#report(readStatus([name, description, loadState, active, sub]));
    }
    const result = textIn(changed, "Result") ?? unit.result;
    if (result !== unit.result && result !== "success") {
      this.#failures.next({ unit: name, what: "run", result });
    }
    unit.result = result;
  }

  /** Signals lack the description and the load state. */
  #readSoon(name: string): void {
    if (!this.#units.has(name)) return;
    if (this.#stale.size === 0) setTimeout(() => void this.#read(), SETTLE_MS);
    this.#stale.add(name);
  }

  async #read(): Promise<void> {
    const names = [...this.#stale].sort();
    this.#stale.clear();
    try {
      const loaded = await this.#list(names);
      for (const name of names.filter((one) => !this.#stale.has(one))) {
        this.#report(loaded.find((status) => status.name === name) ?? unloaded(name));
      }
    } catch (error) {
      if (!(error instanceof BusError)) throw error;
    }
  }

  #report(status: UnitStatus): void {
    const unit = this.#units.get(status.name);
    if (unit === undefined || JSON.stringify(unit.status) === JSON.stringify(status)) return;
    unit.status = status;
    this.#changes.next(status);
  }
}

/** The state of a unit that systemd has unloaded: its file exists, but it is not running. */
function unloaded(name: string): UnitStatus {
  return readStatus([name, name, "loaded", "inactive", "dead"]);
}

/** A text among the properties of `PropertiesChanged`; null if it has not changed. */
function textIn(changed: unknown, name: string): string | null {
  const variant: unknown = Object(changed)[name];
  const value: unknown = Object(variant).value;
  return typeof value === "string" ? value : null;
}
