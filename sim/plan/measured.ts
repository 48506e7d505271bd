import type { Span } from "../scenario/index.js";

/** A range with the mean of so many samples. */
export interface MeasuredSpan extends Span {
  readonly samples: number;
}

/** The times of one host's update, as far as a log shows them. */
export interface MeasuredTimes {
  /** Names the log. */
  readonly source: string;
  /** With the download. */
  readonly install?: MeasuredSpan | undefined;
  /** Until the host is healthy. */
  readonly reboot?: MeasuredSpan | undefined;
  /** With the evictions. */
  readonly drain?: MeasuredSpan | undefined;
  /** The other commands of `orrery rollout`, and its hooks. */
  readonly steps?: MeasuredSpan | undefined;
}
