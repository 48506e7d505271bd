/**
 * The findings that a team knows, and has not fixed yet. Later phases meet the same bug through other faults. So an entry also covers
 * a failure of the same property after the same kind of event, but never one that happens without that event.
 */
import { drawFaultPlan } from "../../../sim/faults/index.js";
import type { Runner, RunVerdict, TrialFinding } from "../../../sim/runs/index.js";
import { SERVES_AGAIN } from "../../../sim/runs/index.js";
import {
  type Fault,
  type FaultPlan,
  faultPlan,
  rolesOf,
  type Scenario,
} from "../../../sim/scenario/index.js";
import { type Drill, withRestart } from "./drills.js";
import {
  type CheckFinding,
  eventOf,
  findingOfRun,
  nameOfRun,
  nameOfTrial,
  withoutLevel,
} from "./findings.js";
import { singleFaultFailure } from "./shrink.js";

/** These can end a connection to a database, wherever they strike. */
const BREAK_CONNECTIONS: readonly Fault["kind"][] = [
  "partition",
  "link",
  "pause",
  "reset-connections",
  "lose-replies",
  "delay-writes",
  "moving-outage",
];

const hostOf = (fault: Fault): unknown => ("host" in fault ? fault.host : null);

export class Accepted {
  /** The faults with which a seed has still failed, after those of accepted findings were taken out. */
  readonly reducedPlans: WeakMap<RunVerdict, FaultPlan> = new WeakMap();
  readonly #drills: readonly Drill[];

  /** @param drills - with their verdicts. One that has passed covers nothing */
  constructor(
    private readonly names: readonly string[],
    drills: readonly Drill[] = [],
  ) {
    this.#drills = drills.filter(({ name, event, verdict, excuse }) => {
      // No seed reboots the host.
      if (event.kind === "reboot" || !verdict?.failed) return false;
      return excuse === undefined && names.includes(name);
    });
  }

  /** The drills that look behind the accepted ones. */
  furtherDrills(scenario: Scenario): Drill[] {
    return this.#drills
      .filter(({ event }) => event.kind === "kill" || event.kind === "power-loss")
      .filter((drill) => showsLostConnection(scenario, drill))
      .map((drill) => withRestart(scenario, drill));
  }

  /** The entry that covers a failed run, and the faults that have nothing to do with it. */
  coverOf(
    scenario: Scenario,
    { faults }: FaultPlan,
    { first }: RunVerdict,
  ): { readonly name: string; readonly rest: readonly Fault[] } | undefined {
    if (first === undefined) return undefined;
    if (first.trial !== undefined) {
      const name = this.nameFor(scenario, first.trial);
      return name === undefined ? undefined : { name, rest: [] };
    }
    for (const drill of this.#drills.filter(({ verdict }) => verdict?.first?.name === first.name)) {
      const rest = faults.filter((fault) => !resembles(scenario, drill, fault));
      if (rest.length < faults.length) return { name: drill.name, rest };
    }
    for (const name of this.names) {
      const listed = name.replace(/ breaks ".*/s, "").split(" + ");
      const events = faults.map(eventOf).filter((event) => listed.includes(event));
      if (events.length > 0 && name === nameOfRun(events, first.name))
        return { name, rest: faults.filter((fault) => !events.includes(eventOf(fault))) };
    }
    return undefined;
  }

  /** The entry that covers a finding of the trials. */
  nameFor(
    scenario: Scenario,
    finding: TrialFinding,
    level: CheckFinding["level"] = "failure",
  ): string | undefined {
    const full = nameOfTrial(finding);
    // In 0.7.0, the name of a route had no query.
    const names = [full, ...(finding.route === undefined ? [] : [full.replace(/\?\S*(?=: )/, "")])];
    const own = this.names.find((name) =>
      names.includes(level === "warning" ? withoutLevel(name) : name),
    );
    if (own !== undefined || !finding.staysDown || finding.sparesConnections) return own;
    return this.#drills.find((drill) => showsLostConnection(scenario, drill))?.name;
  }

  /** Repeats a seed that shows an accepted finding without the faults of that finding, so that it hides no other bug. */
  around(
    run: Runner["run"],
    repeat: Runner["run"],
    onFinding: (finding: CheckFinding) => void,
  ): Runner["run"] {
    return async (task, signal) => {
      let verdict = await run(task, signal);
      if (!verdict.failed || this.names.length + this.#drills.length === 0) return verdict;
      let plan = task.plan ?? drawFaultPlan(task.scenario, task.seed);
      for (;;) {
        const cover = verdict.failed ? this.coverOf(task.scenario, plan, verdict) : undefined;
        if (cover === undefined || cover.rest.length === plan.faults.length) return verdict;
        const known = findingOfRun("seeds", singleFaultFailure(task, verdict, plan), cover.name);
        plan = faultPlan(cover.rest);
        verdict = await repeat({ ...task, plan }, signal);
        this.reducedPlans.set(verdict, plan);
        if (!verdict.failed) onFinding(known);
      }
    };
  }
}

/** Whether the service stays down after a drill that has only struck a dependency. */
function showsLostConnection(scenario: Scenario, { plan, verdict }: Drill): boolean {
  const victimsOf = (fault: Fault) => {
    const struck = scenario.hosts.find(({ index }) => index === hostOf(fault));
    return rolesOf(scenario).filter(
      ({ host, unit }) => host === struck?.name && (!("unit" in fault) || fault.unit === unit),
    );
  };
  const isOnStore = (fault: Fault): boolean =>
    victimsOf(fault).every(({ kind }) => kind === "dependency");
  return verdict?.first?.name === SERVES_AGAIN && plan.faults.every(isOnStore);
}

/** Whether a fault can do what a drill has done. */
function resembles(scenario: Scenario, drill: Drill, fault: Fault): boolean {
  const isLost = showsLostConnection(scenario, drill);
  if (isLost && BREAK_CONNECTIONS.includes(fault.kind)) return true;
  const groupOf = (each: Fault) =>
    scenario.hosts.find(({ index }) => index === hostOf(each))?.group;
  const unitOf = (each: Fault) => ("unit" in each ? String(each.unit).replace(/\*$/, "") : null);
  const isSameServer = (own: Fault): boolean =>
    groupOf(own) === groupOf(fault) && [null, unitOf(fault) ?? unitOf(own)].includes(unitOf(own));
  // A kill that loses data is a worse bug than a power loss that does.
  return drill.plan.faults.some(
    (own) =>
      isSameServer(own) &&
      (isLost || eventOf(own) !== "power loss" || eventOf(fault) === "power loss"),
  );
}
