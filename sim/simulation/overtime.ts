import { type Micros, SECOND } from "../../core/kernel/index.js";
import { follows, type Scenario } from "../scenario/index.js";

/** Longer than the usual timeouts and backoffs of replication, and than TCP's longest pause between two retransmissions. */
const OVERTIME_MAX: Micros = 300 * SECOND;

/** No run of a scenario goes on after this time. Only one whose client waits for a replica outlasts `duration`. */
export function latestEndOf(scenario: Scenario): Micros {
  const { duration, workload, rehearsal } = scenario;
  const mayWait =
    workload !== undefined && rehearsal === undefined && follows(scenario, "replicas-catch-up");
  return mayWait ? duration + OVERTIME_MAX : duration;
}

/** Moves the end of a run while the built-in client waits for a replica. */
export class Overtime {
  endsAt: Micros;

  constructor(private readonly scenario: Scenario) {
    this.endsAt = scenario.duration;
  }

  /** Takes the kind of a fact. */
  observe(kind: string, at: Micros): void {
    if (kind === "program.overtime") this.endsAt = latestEndOf(this.scenario);
    if (kind !== "program.audited") return;
    // Properties are evaluated at full seconds.
    const nextSecond = at - (at % SECOND) + SECOND;
    this.endsAt = Math.min(this.endsAt, Math.max(this.scenario.duration, nextSecond));
  }
}
