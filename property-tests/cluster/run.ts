import { PluginError } from "../../core/cluster/index.js";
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

/** Runs a scenario until its end or the first violation. */
export function runWatched(origin: RunOrigin, properties: readonly Property[]): PropertyMonitor {
  const run = new WatchedRun(origin, properties);
  const { simulation, monitor } = run;
  try {
    while (run.advance(simulation.at + SECOND) && monitor.broken === null);
    if (monitor.broken === null) simulation.finish(false);
  } catch (error) {
    if (error instanceof PropertyMistake || error instanceof PluginError) throw error;
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    monitor.broken = { kind: "crash", name: "the simulator", detail, at: simulation.at };
  }
  return monitor;
}
