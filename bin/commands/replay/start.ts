/** The moment that the argument of `orrery replay` names. */

import type { Imported } from "../../../adapters/explain/import/index.js";
import { type LogHeader, SECOND } from "../../../core/kernel/index.js";
import { askingAbout } from "../../../viz/analysis/incident/index.js";
import type { ReplayLog } from "../../../viz/tui/index.js";
import { cutOf, momentOf } from "../explain/moment.js";
import type { Place } from "../explain/place.js";

/** The option of a replay that starts at the moment which `orrery explain` takes for a time. A time outside the log is refused. */
export function startAtTime(header: LogHeader, place: Place): { readonly start?: string } {
  return place.time === null ? {} : { start: `@${(cutOf(header, place) / SECOND).toFixed(6)}s` };
}

/**
 * Real logs as they were at a time.
 *
 * @param whole - the header of all lines, also the later ones
 */
export function logsUpTo(logs: Imported, whole: LogHeader, place: Place): ReplayLog {
  const end = cutOf(whole, place);
  const { afterEnd } = momentOf(whole, place, logs.isCut === true);
  // A second reading has already stopped there, but a pipe is read only once.
  const records = logs.isCut ? logs.records : logs.records.filter(({ at }) => at <= end);
  return { header: askingAbout(logs.header, end - afterEnd), records };
}
