import type { LoggedFact } from "../timeline/index.js";

/** Where a chain of "why?" ends: at a fault, an action, a defect or a setting. */
export interface RootCause {
  /** Such as `disk-full` or `member-killed`; `unknown` if the evidence ends before that. */
  readonly kind: string;
  /** The hosts that had the fault, which need not be those that complained. */
  readonly hosts: readonly string[];
  /** The facts that show it. */
  readonly facts: readonly LoggedFact[];
}
