import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import type { Tested } from "../counts/tested.js";
import type { Broken } from "../properties/broken.js";

/**
 * A property of programs that nobody has to ask for. Unlike an invariant it adds no record, so a stored log still repeats
 * after a release has added a judge.
 */
export interface RunJudge {
  /** True once the rest of the run cannot change the verdict. */
  readonly isDone?: boolean;
  /** What it adds to the counts of the run. */
  readonly tested?: Partial<Tested>;
  record(record: LogRecord): void;
  /**
   * What the records so far have violated; null if nothing.
   *
   * @param ends - whether the run is complete
   */
  brokenAt(at: Micros, ends: boolean): Broken | null;
}
