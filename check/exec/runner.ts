import { type Micros, SECOND } from "../../core/kernel/index.js";
import { fieldsOf, formatDuration, printable, textOf } from "../../core/view/index.js";
import {
  isProperty,
  ProgramCounter,
  type Runner,
  type RunTask,
  type RunVerdict,
  type Tested,
  verdictOf,
} from "../../sim/runs/index.js";
import { withVerdict } from "../../viz/analysis/incident/index.js";
import type { RealTimeTotals, Recording } from "../report/index.js";
import { RealRun } from "./run.js";

/** Length of a run, unless leases are long or the time is short. */
const RUN: Micros = 60 * SECOND;

/** A run is at least so many times as long as a lease, so that several faults can outlast one. */
const LEASES_IN_A_RUN = 6;

/** Longer leases, such as those of cached values, do not lengthen a run. */
const TTL_MAX: Micros = 120 * SECOND;

/** A run that says nothing about the program, as when the command does not start. */
export class NothingChecked extends Error {
  override readonly name = "NothingChecked";
}

/** Executes the runs of a check with real processes, one at a time. */
export class RealTimeRunner implements Runner {
  readonly size = 1;
  readonly #command: string;
  readonly #onTick: (seed: number, run: RealRun, length: Micros) => void;
  readonly #exits: string[] = [];
  readonly #ttls = new Set<Micros>();
  #left: Micros;
  #claims = 0;
  #faults = 0;
  #longestFault: Micros = 0;
  #kept: RealRun | null = null;

  /** @param time - of all runs together, which is divided among them; infinite if only their number is limited */
  constructor(
    command: string,
    time: Micros,
    onTick: (seed: number, run: RealRun, length: Micros) => void,
  ) {
    this.#command = command;
    this.#left = time;
    this.#onTick = onTick;
  }

  /** @throws NothingChecked */
  async run({ scenario, seed, properties }: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    const length = lengthOfRun(Math.max(this.#left, SECOND), this.#ttls);
    this.#left -= length;
    const run = await RealRun.carryOut({
      command: this.#command,
      scenario,
      properties: properties?.list ?? [],
      seed,
      length,
      ttls: this.#ttls,
      signal,
      onTick: (running) => this.#onTick(seed, running, length),
    });
    this.#add(run);
    const { broken, coverage } = run.monitor;
    if (broken === null) signal?.throwIfAborted();
    const refusal = run.refusal ?? whyUseless(run);
    if (refusal !== null) throw new NothingChecked(refusal);
    return { ...verdictOf(seed, broken), coverage, tested: testedIn(run, seed) };
  }

  /** The log of the first run that failed, or else of the last run; null before any. */
  get recording(): Recording | null {
    if (this.#kept === null) return null;
    const { header, records, monitor } = this.#kept;
    const { broken } = monitor;
    return {
      header: broken !== null && isProperty(broken) ? withVerdict(header, broken) : header,
      records,
    };
  }

  get totals(): RealTimeTotals {
    const ttl = Math.max(0, ...this.#ttls);
    const exits = this.#exits;
    const notes = [
      ...(ttl === 0 || ttl < this.#longestFault
        ? []
        : [`not tested: no pause or cut outlasted a lease of ${formatDuration(ttl)}`]),
      ...(exits.length === 0
        ? []
        : [`copies ended by themselves ${exits.length} times, last with ${exits.at(-1)}`]),
    ];
    return { claims: this.#claims, faults: this.#faults, notes };
  }

  #add(run: RealRun): void {
    const { claims, faults, copies } = run;
    this.#claims += claims;
    this.#faults += faults?.count ?? 0;
    this.#longestFault = Math.max(this.#longestFault, faults?.longest ?? 0);
    this.#exits.push(...copies.flatMap(({ exits }) => exits));
    if (this.#kept?.monitor.broken == null) this.#kept = run;
  }
}

/** Faults in real time are chosen while the run proceeds, so each one that begins counts as struck. */
function testedIn({ records, monitor }: RealRun, seed: number): Tested {
  const programs = new ProgramCounter(seed);
  const begun = new Map<string, number>();
  for (const record of records) {
    programs.record(record);
    if (record.kind !== "fault.begin") continue;
    const kind = textOf(fieldsOf(fieldsOf(record.data).fault), "kind");
    begun.set(kind, (begun.get(kind) ?? 0) + 1);
  }
  return {
    runs: 1,
    faults: [...begun].map(([kind, struck]) => ({ kind, wanted: struck, planned: struck, struck })),
    programs: programs.counts,
    properties: monitor.tested,
    histories: null,
  };
}

/** The time that is left is divided into runs of equal length. */
function lengthOfRun(left: Micros, ttls: ReadonlySet<Micros>): Micros {
  const ttl = Math.max(0, ...[...ttls].filter((each) => each <= TTL_MAX));
  const wanted = Math.max(RUN, LEASES_IN_A_RUN * ttl);
  return Number.isFinite(left) ? Math.ceil(left / Math.max(1, Math.floor(left / wanted))) : wanted;
}

/** Says why a run says nothing about the program; null if it does. */
function whyUseless({ claims, copies, monitor }: RealRun): string | null {
  const [first] = copies;
  const printed = (first?.lastLines ?? []).map((line) => `\n  ${first?.name}: ${printable(line)}`);
  if (claims === 0 && copies.every(({ exits }) => exits.length > 0)) {
    return `the command ended with ${first?.exits.at(-1)} before it said anything${printed.join("")}`;
  }
  if (monitor.broken !== null) return null;
  if (claims === 0) {
    return `no copy said anything. Print lines such as "say issued 7" to standard output, and flush them.${printed.join("")}`;
  }
  return copies.every(({ line }) => line.connections === 0)
    ? `no copy connected to the cluster. Take its addresses from ETCD_ENDPOINTS.${printed.join("")}`
    : null;
}
