import { type Micros, SECOND } from "../../core/kernel/index.js";
import { createSimulation, type RunOrigin, runHeader } from "../../sim/campaign/index.js";
import type { RunObserver, Simulation } from "../../sim/simulation/index.js";
import { nextSecond, PropertyMonitor } from "./monitor.js";
import { type Property, PropertyMistake } from "./property.js";

/** A run whose properties are checked while it proceeds. Advance it here, not with the simulation's own method. */
export class WatchedRun {
  readonly simulation: Simulation;
  readonly monitor: PropertyMonitor;

  constructor(origin: RunOrigin, properties: readonly Property[], observer?: RunObserver) {
    this.simulation = createSimulation(origin, {
      ...observer,
      record: (record) => {
        observer?.record(record);
        this.monitor.record(record);
      },
    });
    const { hosts } = this.simulation;
    this.monitor = new PropertyMonitor(runHeader(origin), properties, hosts);
  }

  /**
   * Runs until `until`, and evaluates the properties after each event that changed something. Returns whether the run
   * continues after that.
   */
  advance(until: Micros): boolean {
    const { simulation, monitor } = this;
    const end = Math.min(until, simulation.scenario.duration);
    for (;;) {
      const next = Math.min(end, simulation.nextAt, nextSecond(simulation.at));
      const more = simulation.advance(next);
      monitor.settle(next);
      if (!more && simulation.at >= simulation.scenario.duration) monitor.finish(simulation.at);
      if (!more || next >= end) return more;
    }
  }
}

/** Runs a scenario until its end, the first violation, or about the time `until`. */
export function runWatched(
  origin: RunOrigin,
  properties: readonly Property[],
  until: Micros = Number.POSITIVE_INFINITY,
): PropertyMonitor {
  const run = new WatchedRun(origin, properties);
  for (const _ of secondsOf(run)) if (run.simulation.at > until) break;
  return run.monitor;
}

/** Real time between two looks at the signal, in ms. */
const SLICE_MS = 50;

/** As {@link runWatched}, but returns null as soon as the signal is aborted. */
export async function runWatchedUntil(
  signal: AbortSignal,
  origin: RunOrigin,
  properties: readonly Property[],
): Promise<PropertyMonitor | null> {
  const run = new WatchedRun(origin, properties);
  let looked = 0;
  for (const _ of secondsOf(run)) {
    if (Date.now() - looked < SLICE_MS) continue;
    await new Promise((resolve) => setImmediate(resolve));
    if (signal.aborted) return null;
    looked = Date.now();
  }
  return run.monitor;
}

/** Carries out a run, and pauses before each simulated second. */
function* secondsOf(run: WatchedRun): Generator<void> {
  const { simulation, monitor } = run;
  try {
    do yield;
    while (run.advance(simulation.at + SECOND) && monitor.broken === null);
    if (monitor.broken === null) simulation.finish(false);
  } catch (error) {
    if (error instanceof PropertyMistake) throw error;
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    monitor.broken = { kind: "crash", name: "the simulator", detail, at: simulation.at };
  }
}
