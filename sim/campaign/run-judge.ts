import type { LogRecord, Micros } from "../../core/kernel/index.js";
import type { Broken } from "./broken.js";

/**
 * A property of programs that nobody has to ask for. Unlike an invariant it adds no record, so a stored log still repeats
 * after a release has added a judge.
 */
export interface RunJudge {
  record(record: LogRecord): void;
  /**
   * What the records so far have violated; null if nothing.
   *
   * @param ends - whether the run is complete
   */
  brokenAt(at: Micros, ends: boolean): Broken | null;
}
