import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { formatTime } from "../../../core/view/index.js";
import { dependenciesOf, type Scenario } from "../../scenario/index.js";
import { ProgramCounter } from "../counts/count-programs.js";
import { howEnded } from "../counts/tested.js";
import type { Broken } from "../properties/broken.js";
import type { RunJudge } from "./run-judge.js";

export const NONE_STAYS_DOWN = "no program stays down";

/** Nothing shows whether the next start would have failed too. */
const GIVEN_UP = "; then Docker gave up. If a later start can succeed, add restart: unless-stopped";

/** Fails a run at whose end a copy still fails at each start. Properties miss that, because they see only living copies. */
export class StaysDown implements RunJudge {
  readonly #programs = new ProgramCounter(0);
  readonly #endings: LogRecord[] = [];
  /** Hosts whose container Docker no longer restarts. */
  readonly #givenUp = new Set<string>();

  constructor(private readonly scenario: Scenario) {}

  record(record: LogRecord): void {
    this.#programs.record(record);
    if (record.kind === "program.ended") this.#endings.push(record);
    if (record.kind === "program.left-down") this.#givenUp.add(record.host);
    if (record.kind === "program.started") this.#givenUp.delete(record.host);
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    if (!ends) return null;
    const { allowUntested = [], workload } = this.scenario;
    // The client reports a dependency that stays down, and leaves the run undecided.
    const spared = [...allowUntested, ...dependenciesOf(this.scenario)];
    this.#programs.finish(at, spared);
    for (const { name, shellHosts, said, requests, crashLoops = [] } of this.#programs.counts) {
      for (const { host, since, ending, isTotal, needsNoFault } of crashLoops) {
        if (allowUntested.includes(name) || spared.includes(host)) continue;
        // A standby, or a wrong setup. The check reports both with what it has left untested.
        if (workload === undefined && needsNoFault && (!isTotal || said + requests === 0)) continue;
        const first = this.#endings.filter((each) => each.host === host && each.at === since);
        const subject = shellHosts ? "the server" : name;
        const policy = this.#givenUp.has(host) ? GIVEN_UP : "";
        return {
          kind: "eventually",
          name: NONE_STAYS_DOWN,
          detail: `${subject} stayed down${subject === host ? "" : ` on ${host}`}; from ${formatTime(since).trim()} each start failed, and the last ${howEnded(ending)}${policy}`,
          at,
          claims: first.map(({ seq }) => seq),
        };
      }
    }
    return null;
  }
}
