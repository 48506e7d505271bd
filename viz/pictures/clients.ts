import { type ClientHistory, checkHistory } from "../../core/clients/workload/index.js";
import { type HistoryPictureOptions, historyPicture } from "./history.js";
import type { Svg } from "./svg.js";

/** Number of errors listed under the heading. The picture says how many more there are. */
const BREACHES_MAX = 12;

/**
 * Checks the operations of etcd's clients and draws them, with the order that explains them, or the longest
 * partial one. Other errors are listed by name.
 */
export function clientsPicture(history: ClientHistory, options: HistoryPictureOptions = {}): Svg {
  const { findings, operations, model, linearizability } = checkHistory(history, { explain: true });
  const breaches = findings
    .filter(({ check }) => check !== "etcd-linearizability")
    .map(({ check, detail, member }) => `${check}, reported by ${member}: ${detail}`);
  const hidden = breaches.length - BREACHES_MAX;
  const notes = [
    ...(options.notes ?? []),
    ...breaches.slice(0, BREACHES_MAX),
    ...(hidden > 0 ? [`${hidden} breaches more`] : []),
  ];
  return historyPicture(model, operations, linearizability, { ...options, notes });
}
