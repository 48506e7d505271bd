/** What the accepted drills and trials of a check cover. */
import { type RunVerdict, SERVES_AGAIN, type TrialFinding } from "../../sim/runs/index.js";
import { type Fault, type FaultPlan, rolesOf, type Scenario } from "../../sim/scenario/index.js";
import { Accepted, type Cover, eventOf, withoutLevel } from "../search/index.js";
import { type Drill, withRestart } from "./drills/drills.js";
import { type CheckFinding, nameOfTrial } from "./findings.js";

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

export class AcceptedRuns extends Accepted {
  readonly #drills: readonly Drill[];

  /** @param drills - with their verdicts. One that has passed covers nothing */
  constructor(names: readonly string[], drills: readonly Drill[] = []) {
    super(names);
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

  override coverOf(scenario: Scenario, plan: FaultPlan, verdict: RunVerdict): Cover | undefined {
    const [{ faults }, { first }] = [plan, verdict];
    if (first === undefined) return undefined;
    if (first.trial !== undefined) {
      const name = this.nameFor(scenario, first.trial);
      return name === undefined ? undefined : { name, rest: [] };
    }
    for (const drill of this.#drills.filter(({ verdict }) => verdict?.first?.name === first.name)) {
      const rest = faults.filter((fault) => !resembles(scenario, drill, fault));
      if (rest.length < faults.length) return { name: drill.name, rest };
    }
    return super.coverOf(scenario, plan, verdict);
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
