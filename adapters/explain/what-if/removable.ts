import type { Defect, Fault, Scenario, TimelineEntry } from "../../../sim/scenario/index.js";
import type { Suspect } from "../../../viz/analysis/incident/index.js";

/** A suspect, with the parts of the scenario that it stands for. */
export interface Removable extends Suspect {
  readonly parts: readonly (Fault | TimelineEntry | Defect)[];
  readonly role: Role;
  /** Puts a setting back to its default. */
  readonly reset?: (scenario: Scenario) => Scenario;
}

/**
 * - `harms`: a fault, a defect, or an action that takes something away or changes it
 * - `prepares`: ordinary work that decides where a later fault strikes. It is a cause only if the log leads to it
 * - `enables`: no update fails without its release, but that does not make publishing it the cause
 * - `configures`: a setting that differs from its default
 */
export type Role = "harms" | "prepares" | "enables" | "configures";
