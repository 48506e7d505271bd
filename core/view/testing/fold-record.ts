import { Draft } from "../draft.js";
import { applyRecord } from "../fold.js";
import type { FoldRecord } from "../fold-record.js";
import type { HostNames } from "../host-names.js";
import type { ClusterView } from "../view.js";

/** Returns the view after one more record. The given view doesn't change. */
export function foldRecord(view: ClusterView, record: FoldRecord, names: HostNames): ClusterView {
  const draft = new Draft(view, names);
  applyRecord(draft, view.index + 1, record);
  return draft.freeze();
}
