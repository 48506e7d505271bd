import type { InvariantMode } from "../../../core/cluster/index.js";
import type { ProgramFlags } from "../../flags/program.js";
import type { ScenarioFlags } from "../../flags/scenario.js";

/** Options of `orrery check`. */
export interface CheckFlags extends ScenarioFlags, ProgramFlags {
  /** Real time, in µs. */
  readonly for?: number;
  readonly seeds?: number;
  /** Absent: as thorough as the length of the scenario allows. */
  readonly invariants?: InvariantMode | undefined;
  readonly from: number;
  readonly workers: number;
  readonly keepGoing?: true;
  readonly shrink: boolean;
  readonly json?: true;
  /** A module of properties. */
  readonly properties?: string;
  /** A shell command, of which copies run in real time. */
  readonly exec?: string;
  readonly queue?: string;
  /** The folder for the log, the scenario and the test of the failure. */
  readonly out?: string;
  readonly overwrite?: true;
}
