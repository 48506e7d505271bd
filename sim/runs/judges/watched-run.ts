import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import { hasTrials, purposeOf, runsGoTests, trialOf } from "../../scenario/index.js";
import {
  pluginsOf,
  prolongationMaxOf,
  type Run,
  type RunObserver,
  Simulation,
  type SimulationOptions,
  strideOf,
} from "../../simulation/index.js";
import { brokenByCrash } from "../properties/broken.js";
import { type Property, PropertyMistake } from "../properties/property.js";
import { createSimulation, type RunOrigin, runHeader } from "../run.js";
import { Assertions } from "./assertions.js";
import { Audits } from "./audits.js";
import { Crashes } from "./crashes.js";
import { DaemonStaysDown } from "./daemon-stays-down.js";
import { GoTests } from "./go-tests.js";
import { LeftDown } from "./left-down.js";
import { PodsJudge } from "./pods.js";
import { nextSecond, PropertyMonitor, type WatchedDaemons } from "./property-monitor.js";
import { Rollouts, UntestedGates } from "./rollouts.js";
import type { RunJudge } from "./run-judge.js";
import { RuntimeErrors } from "./runtime-errors.js";
import { StaysDown } from "./stays-down.js";

/** If several fail at once, the first is reported. */
function judgesOf({ scenario, seed }: RunOrigin): RunJudge[] {
  if (scenario.programs === undefined)
    return scenario.plugins ? [new DaemonStaysDown(scenario.allowUntested ?? [])] : [];
  if (runsGoTests(scenario)) return [new GoTests()];
  const audits = scenario.workload ? new Audits(scenario.workload.onlyReads === true) : null;
  const trial = trialOf(scenario);
  const { discovery, entrances } =
    (scenario.workload && purposeOf(scenario.workload, "first-run")) ?? {};
  const isGuessing = (discovery ?? entrances) !== undefined;
  return [
    new Assertions(),
    new RuntimeErrors(scenario.allowUntested ?? []),
    new Crashes(scenario.allowUntested ?? [], hasTrials(scenario) || isGuessing),
    // The client judges a start that it has killed, and may only warn of it. It also judges the starts of an upgrade.
    ...(trial?.kind === "start" || trial?.kind === "upgrade"
      ? []
      : [scenario.pods ? new PodsJudge(seed) : new StaysDown(scenario)]),
    ...(scenario.rehearsal ? [new Rollouts(scenario, seed, audits)] : []),
    ...(audits ? [audits] : []),
    // The client's verdict comes first, because it says more.
    new LeftDown(scenario),
    new UntestedGates(),
  ];
}

function daemonsOf(simulation: Run): WatchedDaemons {
  const programs = pluginsOf(simulation.scenario).flatMap(({ daemons = [] }) =>
    daemons.map(({ program }) => program),
  );
  return {
    isAny: programs.length > 0,
    nameOf: (node) => simulation.name(node),
    steps: () => simulation.daemonSteps,
    statesOf(program) {
      if (programs.includes(program)) return simulation.statesOf(program);
      const known = programs.length === 0 ? "none" : programs.join(", ");
      throw new PropertyMistake(
        `now.states needs a daemon of this cluster, which has ${known}; found ${program ?? "no definition"}`,
      );
    },
  };
}

/** A run whose properties are checked while it proceeds. Advance it here, not with the simulation's own method. */
export class WatchedRun {
  readonly simulation: Run;
  readonly monitor: PropertyMonitor;
  /** @internal */
  readonly judges: readonly RunJudge[];

  constructor(
    origin: RunOrigin & Pick<SimulationOptions, "acts">,
    properties: readonly Property[],
    observer?: RunObserver,
    create: typeof createSimulation = createSimulation,
  ) {
    // A warm-up logs the state that it left while the simulation is created, before the monitor can have its hosts.
    const opening: LogRecord[] = [];
    this.simulation = create(origin, {
      ...observer,
      skipsHosts: false,
      skipsDaemonSteps: observer === undefined || observer.skipsDaemonSteps === true,
      communicated: (host, unit) => observer?.communicated?.(host, unit),
      reachedPoint: (host, unit, point) => observer?.reachedPoint?.(host, unit, point),
      record: (record) => {
        observer?.record(record);
        if (this.monitor === undefined) opening.push(record);
        else this.monitor.record(record);
      },
    });
    const hosts = this.simulation instanceof Simulation ? this.simulation.hosts : [];
    this.judges = judgesOf(origin);
    this.monitor = new PropertyMonitor(
      runHeader({ ...origin, plan: this.simulation.plan }),
      properties,
      hosts,
      this.judges,
      daemonsOf(this.simulation),
    );
    // A run of programs takes far longer than its judgements, so it should end at its first wrong result.
    this.monitor.defersHistories = origin.scenario.programs === undefined;
    for (const record of opening) this.monitor.record(record);
  }

  /**
   * Runs until `until`, and evaluates the properties after each event that changed something. Returns whether the run
   * continues after that.
   */
  advance(until: Micros): boolean {
    const { simulation } = this;
    for (;;) {
      const next = Math.min(
        until,
        simulation.endsAt,
        simulation.nextAt,
        runsGoTests(simulation.scenario) ? until : nextSecond(simulation.at),
      );
      simulation.advance(next);
      // It may move the end.
      this.settle(next);
      const more = !simulation.isStopped && next < simulation.endsAt;
      if (!more || next >= until) return more;
    }
  }

  /**
   * Evaluates the properties. Call it once after the last event of each time, and at each full second.
   *
   * If the scenario ends during an exception that `within` still allows, the run goes on until that has ended or has expired.
   * Otherwise a service that dies for good in the last seconds would pass.
   */
  settle(at: Micros): void {
    const { simulation, monitor } = this;
    monitor.settle(at);
    if (simulation.at < simulation.scenarioEndsAt) return;
    monitor.finish(simulation.at, prolongationMaxOf(simulation.scenario));
    const until = monitor.undecidedUntil;
    if (until !== null) simulation.prolong(until);
    else if (simulation.at < simulation.endsAt) simulation.prolong(simulation.at);
  }
}

/** Runs a scenario until its end, the first violation, or about the time `until`. */
export function runWatched(
  origin: RunOrigin & Pick<SimulationOptions, "acts">,
  properties: readonly Property[],
  until: Micros = Number.POSITIVE_INFINITY,
): PropertyMonitor {
  const run = new WatchedRun(origin, properties);
  const { simulation, monitor } = run;
  try {
    while (
      run.advance(simulation.at + strideOf(origin.scenario, simulation.at, SECOND)) &&
      monitor.broken === null
    ) {
      if (simulation.at <= until) continue;
      monitor.judgeHistories(simulation.at);
      return monitor;
    }
    if (monitor.broken === null) simulation.finish(false);
  } catch (error) {
    if (error instanceof PropertyMistake) throw error;
    monitor.broken = brokenByCrash(error, simulation.at);
  }
  return monitor;
}
