/** The harm with which a service has recovered from a drill, and the failures of drills that are only worth a warning. */
import { counted, formatDuration } from "../../../core/view/index.js";
import {
  type Aftermath,
  aftermathIn,
  outageIn,
  type Runner,
  type RunVerdict,
  SERVES_AGAIN,
  type Subject,
} from "../../../sim/runs/index.js";
import {
  isForDevelopment,
  isGoProgram,
  type Scenario,
  SLOW_START,
} from "../../../sim/scenario/index.js";
import { type Drill, taskOf, withSlowStarts } from "./drills.js";
import type { DrillEvent } from "./events.js";

const NO_POLICIES =
  "no service has a restart policy, so Docker would start none; for production, add restart: unless-stopped";

const REMEDIES = {
  error: "; test a connection before you use it, or retry",
  hang: "; give each query a timeout",
  delay: "",
} as const;

/** The events in which servers start together. */
const RACING: readonly DrillEvent["kind"][] = ["late", "replacement", "reboot"];

/** What users or operators would notice, although the service has recovered. The worst comes first; undefined if there is nothing. */
export function harmIn({ leftDown, exit, needless }: Aftermath): string | undefined {
  if (leftDown !== undefined) return leftDown;
  if (exit !== undefined) return `${exit}; it recovered only because it was restarted`;
  if (needless === undefined) return undefined;
  return `${counted(needless.count, "write")} got ${needless.reply} although all servers were up${REMEDIES[needless.kind]}`;
}

/** The text of a row `warn`; undefined for any other row. */
export function warningOf(
  scenario: Scenario,
  { event, verdict, excuse }: Drill,
): string | undefined {
  if (verdict === undefined || verdict.failed) return excuse;
  const { audit, doubts } = verdict;
  if (doubts !== undefined || audit?.outcome !== "kept") return undefined;
  return event.kind === "reboot" && isForDevelopment(scenario)
    ? NO_POLICIES
    : harmIn(aftermathIn(audit));
}

interface ExcuseLimits {
  readonly from?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Finds out whether a failed drill is only worth a warning. */
export class Excuser {
  constructor(
    private readonly runner: Runner,
    private readonly subject: Subject,
    private readonly limits: ExcuseLimits,
  ) {}

  readonly excuseFor = async (drill: Drill, verdict: RunVerdict): Promise<string | undefined> => {
    const { scenario } = this.subject;
    const { kind } = drill.event;
    if (verdict.first?.name !== SERVES_AGAIN) return undefined;
    const outage = outageIn(verdict.audit);
    const cause = outage?.text ?? "the service takes no more writes";
    if (kind === "reboot" && isForDevelopment(scenario)) return NO_POLICIES;
    if (kind === "failover" && outage?.kind === "waits" && hasPortableGo(scenario))
      return `${cause}, unless it sets TCP_USER_TIMEOUT, which the portable engine of Go ignores; --native decides that`;
    return RACING.includes(kind) ? this.#ofRace(drill, verdict, cause) : undefined;
  };

  /** A start takes no simulated time, so a server may arrive in a moment that a real one would miss. */
  async #ofRace(drill: Drill, verdict: RunVerdict, cause: string): Promise<string | undefined> {
    const { subject, limits } = this;
    const { leftDown, exit } = aftermathIn(verdict.audit);
    // No order of starts helps a container that Docker does not start at all.
    if (leftDown && exit === undefined) return undefined;
    const slow = withSlowStarts(subject.scenario, drill);
    const again = await this.runner.run(taskOf(subject, slow, limits.from), limits.signal);
    if (again.failed || again.doubts !== undefined || again.audit?.outcome !== "kept")
      return undefined;
    return `a race at the start: ${cause}. It recovers if each start takes ${formatDuration(SLOW_START)}`;
  }
}

const hasPortableGo = ({ programs = [] }: Scenario): boolean =>
  programs.some(({ module, engine }) => engine === undefined && isGoProgram(module));
