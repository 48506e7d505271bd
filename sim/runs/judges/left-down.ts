import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { factFields, formatTime } from "../../../core/view/index.js";
import { dependenciesOf, type Scenario } from "../../scenario/index.js";
import type { Broken } from "../properties/broken.js";
import type { RunJudge } from "./run-judge.js";
import { NONE_STAYS_DOWN } from "./stays-down.js";

/** Fails a run at whose end Docker has left a failed container of the user's down. No request of the client need notice that. */
export class LeftDown implements RunJudge {
  readonly #down = new Map<string, LogRecord>();

  constructor(private readonly scenario: Scenario) {}

  record(record: LogRecord): void {
    const { kind, host, data } = record;
    if (kind === "program.started") this.#down.delete(host);
    if (kind === "program.left-down" && factFields(kind, data).code) this.#down.set(host, record);
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    if (!ends) return null;
    const spared = [...(this.scenario.allowUntested ?? []), ...dependenciesOf(this.scenario)];
    const left = [...this.#down.values()].find(({ host }) => !spared.includes(host));
    if (left === undefined) return null;
    return {
      kind: "eventually",
      name: NONE_STAYS_DOWN,
      detail: `${left.host} exited with status ${factFields("program.left-down", left.data).code} at ${formatTime(left.at).trim()}, and Docker left it down; add restart: unless-stopped`,
      at,
      claims: [left.seq],
    };
  }
}
