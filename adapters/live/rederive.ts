import type { LogRecord, Machine, Micros } from "../../core/kernel/index.js";
import { discoveryRegistry } from "../../core/models/discovery/index.js";
import { fleetd } from "../../core/models/fleet/index.js";
import { observer } from "../../core/operate/observe/index.js";
import { rolloutDriver } from "../../core/operate/rollout/index.js";
import { clusterWatcher, hostWatcher } from "../../core/operate/status/index.js";
import { isFields } from "../../core/view/index.js";
import { migrateLook } from "./former-looks.js";
import { link } from "./link.js";
import {
  contentOf,
  type Kinded,
  type RecordContent,
  splitKind,
  WORLD_CONTINUED,
  WORLD_CREATED,
  WORLD_STARTED,
} from "./record.js";
import { unpackRoutine, WORLD_ROUTINE } from "./routine.js";
import { stateFromJson } from "./snapshot.js";

/** A machine whose stimuli come from JSON. */
export type RecordedMachine = Machine<unknown, unknown, Kinded, Kinded, Kinded>;

const recordedDriver: typeof rolloutDriver = {
  ...rolloutDriver,
  step: (state, stimulus, now, out) => rolloutDriver.step(state, migrateLook(stimulus), now, out),
};

/** The machines in recordings of `observe`, `drive`, `rollout` and `discovery`, by name. */
export const LIVE_MACHINES: ReadonlyMap<string, RecordedMachine> = new Map<string, RecordedMachine>(
  [
    [observer.name, observer],
    [fleetd.name, fleetd],
    [rolloutDriver.name, recordedDriver],
    [link.name, link],
    [hostWatcher.name, hostWatcher],
    [clusterWatcher.name, clusterWatcher],
    [discoveryRegistry.name, discoveryRegistry],
  ],
);

/** The first record that differs from the machine's own output. */
export interface Divergence {
  /** `seq` of that record. */
  readonly seq: number;
  readonly at: Micros;
  readonly host: string;
  /** `seq` of the stimulus that caused it; null if the record is a stimulus itself. */
  readonly cause: number | null;
  /** The record in the log. */
  readonly recorded: string;
  /** What the machine reports instead, or what is wrong. */
  readonly derived: string;
}

export interface RederiveCounts {
  readonly stimuli: number;
  readonly facts: number;
  readonly effects: number;
}

export type Rederived =
  | ({ readonly ok: true } & RederiveCounts)
  | ({ readonly ok: false; readonly divergence: Divergence } & RederiveCounts);

interface Recorded {
  readonly machine: RecordedMachine;
  readonly state: unknown;
}

/**
 * Replays a recording: gives its stimuli to new machines, and compares their facts and effects with the
 * recorded ones, in order.
 */
export class Rederiver {
  readonly #machines: ReadonlyMap<string, RecordedMachine>;
  readonly #seats = new Map<string, Recorded>();
  #pending: RecordContent[] = [];
  #next = 0;
  #stimulus: LogRecord | null = null;
  #counts = { stimuli: 0, facts: 0, effects: 0 };

  constructor(machines: ReadonlyMap<string, RecordedMachine> = LIVE_MACHINES) {
    this.#machines = machines;
  }

  /** The time of the last stimulus. */
  get at(): Micros {
    return this.#stimulus?.at ?? 0;
  }

  /** Number of records compared so far. */
  get counts(): RederiveCounts {
    return { ...this.#counts };
  }

  /** The state of a machine after the last record; undefined if there is no such machine. */
  state(host: string, machine: string): unknown {
    return this.#seats.get(seatId(host, machine))?.state;
  }

  /** Begins with a machine whose state was stored outside the log. The next records change `state` in place. */
  restore(host: string, machine: RecordedMachine, state: unknown): void {
    this.#seats.set(seatId(host, machine.name), { machine, state });
  }

  /**
   * Facts and effects of the last stimulus that are not in the log, because the program was killed before
   * it wrote them.
   */
  get untold(): { readonly cause: LogRecord; readonly outcomes: readonly RecordContent[] } | null {
    const outcomes = this.#pending.slice(this.#next);
    return this.#stimulus === null || outcomes.length === 0
      ? null
      : { cause: this.#stimulus, outcomes };
  }

  /** Compares the next record. Returns the difference, or null. */
  push(record: LogRecord): Divergence | null {
    switch (record.type) {
      case "stimulus":
        return record.kind === WORLD_ROUTINE
          ? this.#takeRoutine(record)
          : this.#takeStimulus(record);
      case "fact":
        if (this.#stimulus?.kind === WORLD_CONTINUED && record.cause === this.#stimulus.seq)
          return null;
        this.#counts.facts++;
        return this.#takeOutcome(record);
      case "effect":
        this.#counts.effects++;
        return this.#takeOutcome(record);
      case "end":
        return this.#missing(record);
      case "checkpoint":
        return null;
    }
  }

  /** Compares records up to the first difference. */
  pushAll(records: Iterable<LogRecord>): Rederived {
    for (const record of records) {
      const divergence = this.push(record);
      if (divergence !== null) return { ok: false, divergence, ...this.counts };
    }
    return { ok: true, ...this.counts };
  }

  #takeRoutine(pack: LogRecord): Divergence | null {
    let records: LogRecord[];
    try {
      records = unpackRoutine(pack);
    } catch {
      return diverge({ ...pack, data: {} }, null, "its records cannot be unpacked");
    }
    for (const record of records) {
      const divergence = this.push(record);
      if (divergence !== null) return divergence;
    }
    return null;
  }

  #takeStimulus(record: LogRecord): Divergence | null {
    this.#counts.stimuli++;
    // A program that was killed did not write the last facts and effects. Its next start begins with this
    // record.
    if (record.kind === WORLD_STARTED) {
      this.#seats.clear();
      this.#pending = [];
      this.#next = 0;
      return null;
    }
    const missing = this.#missing(record);
    if (missing !== null) return missing;
    if (record.kind === WORLD_CREATED) return this.#create(record);
    if (record.kind === WORLD_CONTINUED) return this.#continue(record);
    const name = splitKind(record.kind);
    const seat = name === null ? undefined : this.#seats.get(seatId(record.host, name.machine));
    if (name === null || seat === undefined || !isFields(record.data)) {
      return diverge(record, null, "no machine on this host accepts this stimulus");
    }
    return this.#step(record, seat, { ...record.data, kind: name.kind });
  }

  #create(record: LogRecord): Divergence | null {
    const { data, host } = record;
    const name = isFields(data) ? data.machine : undefined;
    const machine = typeof name === "string" ? this.#machines.get(name) : undefined;
    if (machine === undefined || !isFields(data)) {
      return diverge(record, null, `no machine called ${JSON.stringify(name)} is known`);
    }
    const state = machine.create(data.config);
    this.#seats.set(seatId(host, machine.name), { machine, state });
    return null;
  }

  #continue(record: LogRecord): Divergence | null {
    const seats = isFields(record.data) ? stateFromJson(record.data.machines) : null;
    for (const seat of Array.isArray(seats) ? seats.filter(isFields) : []) {
      const machine = this.#machines.get(String(seat.machine));
      if (machine === undefined) continue;
      this.#seats.set(seatId(String(seat.host), machine.name), { machine, state: seat.state });
    }
    this.#stimulus = record;
    return null;
  }

  #step(record: LogRecord, seat: Recorded, stimulus: Kinded): Divergence | null {
    const told: RecordContent[] = [];
    const { machine, state } = seat;
    try {
      machine.step(state, stimulus, record.at, {
        facts: { push: (fact) => told.push(contentOf("fact", machine.name, fact)) },
        effects: { push: (effect) => told.push(contentOf("effect", machine.name, effect)) },
      });
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      return diverge(record, null, `the machine failed: ${reason}`);
    }
    this.#pending = told;
    this.#next = 0;
    this.#stimulus = record;
    return null;
  }

  #takeOutcome(record: LogRecord): Divergence | null {
    const expected = this.#pending[this.#next++];
    const cause = this.#stimulus?.seq ?? null;
    if (expected === undefined)
      return diverge(record, cause, "this version produces no more records here");
    const fits =
      record.type === expected.type &&
      record.kind === expected.kind &&
      record.host === this.#stimulus?.host &&
      record.cause === cause &&
      JSON.stringify(record.data) === JSON.stringify(expected.data);
    return fits ? null : diverge(record, cause, show(expected));
  }

  /** The fact or effect of the last stimulus that the log lacks. */
  #missing(record: LogRecord): Divergence | null {
    const expected = this.#pending[this.#next];
    if (expected === undefined) return null;
    return diverge(record, this.#stimulus?.seq ?? null, show(expected));
  }
}

const seatId = (host: string, machine: string): string => `${machine}/${host}`;

const show = ({ type, kind, data }: RecordContent): string =>
  `${type} ${kind} ${JSON.stringify(data)}`;

function diverge(record: LogRecord, cause: number | null, derived: string): Divergence {
  const { seq, at, host, type, kind, data } = record;
  return { seq, at, host, cause, derived, recorded: `${type} ${kind} ${JSON.stringify(data)}` };
}
