/**
 * The result of an attempt to start, stop or reload a unit, as its job sees it (the errno of
 * unit_start and similar functions). `started`: in progress. `already`: nothing to do. `again`: try
 * later. `condition`: the job is done, but nothing was started, because a condition failed. All
 * others end the job with the result of that name.
 */
export type StartOutcome =
  | "started"
  | "already"
  | "again"
  | "condition"
  | "assert"
  | "dependency"
  | "invalid"
  | "unsupported"
  | "skipped"
  | "failed";
