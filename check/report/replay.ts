import { type LogHeader, type LogRecord, SECOND } from "../../core/kernel/index.js";
import { Claims } from "../../core/view/index.js";
import {
  type Broken,
  brokenIn,
  createSimulation,
  isProperty,
  type RunOrigin,
  runHeader,
} from "../../sim/runs/index.js";
import { withVerdict } from "../../viz/analysis/incident/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";

/** The log of a run that cannot be executed again. */
export interface Recording {
  readonly header: LogHeader;
  readonly records: readonly LogRecord[];
}

/** The header for the log of a run. It names a violated property, so that `explain` can tell its story. */
export function headerOf(origin: RunOrigin, broken: Broken | null): LogHeader {
  const header = runHeader(origin);
  return broken !== null && isProperty(broken) ? withVerdict(header, broken) : header;
}

const NONE_EXPECTED: ReadonlySet<string> = new Set();

/** A failed run up to its violation. */
export class Replay {
  readonly timeline: Timeline;
  readonly claims: Claims;
  /** Position of the record of the violated invariant or the failed expectation; -1 for a property, which has none. */
  index = -1;
  readonly #broken: Broken;

  private constructor(header: LogHeader, broken: Broken) {
    this.timeline = new Timeline(header);
    this.claims = new Claims((node) => this.timeline.names.ofNode(node));
    this.#broken = broken;
  }

  /** Executes a run again. */
  static of(origin: RunOrigin, broken: Broken): Replay {
    const replay = new Replay(headerOf(origin, broken), broken);
    const repeated = { ...origin, lastsUntil: broken.at };
    const simulation = createSimulation(repeated, {
      record(record) {
        replay.#append(record);
        if (replay.index >= 0) simulation.stop();
      },
    });
    if (isProperty(broken)) {
      simulation.advance(broken.at);
      return replay;
    }
    while (simulation.advance(simulation.at + SECOND));
    // Some checks are made when a run ends.
    if (replay.index < 0) simulation.finish(false);
    return replay;
  }

  static ofRecording({ header, records }: Recording, broken: Broken): Replay {
    const replay = new Replay(header, broken);
    for (const record of records) {
      if (record.at <= broken.at && record.type !== "end") replay.#append(record);
    }
    return replay;
  }

  #append(record: LogRecord): void {
    this.timeline.append(record);
    this.claims.append(record);
    if (this.index >= 0) return;
    const found = brokenIn(record, NONE_EXPECTED);
    const { kind, name } = this.#broken;
    if (found?.kind === kind && found.name === name) this.index = this.timeline.length - 1;
  }
}
