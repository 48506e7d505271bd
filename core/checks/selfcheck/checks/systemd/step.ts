import type { HostState } from "../../../../host/index.js";
import type { Micros } from "../../../../kernel/index.js";
import type { Job, SystemdState } from "../../../../models/systemd/index.js";
import type { UnitGraph } from "./unit-graph.js";

/** The part of a host that these checks look at. */
export type SystemdHost = Readonly<Pick<HostState, "power" | "systemd">>;

/** systemd of a host, or null while none runs. */
export function systemdOf(host: SystemdHost | undefined): SystemdState | null {
  return host?.power === "up" && host.systemd.phase === "running" ? host.systemd : null;
}

/** A job as it was after a step. */
export type SeenJob = Readonly<Pick<Job, "id" | "unit" | "type" | "state" | "ignoreOrder">>;

/** What one host's systemd did at one time. */
export interface Step {
  readonly at: Micros;
  readonly before: ReadonlyMap<number, SeenJob>;
  after: ReadonlyMap<number, SeenJob>;
  /** Units that changed their state, or whose job ended. */
  readonly touched: Set<string>;
  /** Units that have begun to start. */
  readonly started: Set<string>;
  readonly ended: { readonly unit: string; readonly type: string; readonly result: string }[];
  /** The unit files were read again, or an ordering cycle was broken, so other units may be missing. */
  isLoose: boolean;
}

/** A unit's state, as the facts of this boot say. */
export interface Status {
  readonly active: string;
  readonly sub: string;
  readonly result: string;
  readonly since: Micros;
}

/** What the rules know about a host. */
export interface HostView {
  readonly systemd: SystemdState;
  readonly graph: UnitGraph;
  readonly statuses: ReadonlyMap<string, Status>;
}

/** Reports a broken promise. */
export type Report<Invariant extends string> = (invariant: Invariant, detail: string) => void;

const NO_JOBS: ReadonlyMap<number, SeenJob> = new Map();

/** The jobs as they are now. */
export function jobsOf({ jobs }: SystemdState): ReadonlyMap<number, SeenJob> {
  if (jobs.size === 0) return NO_JOBS;
  const seen = new Map<number, SeenJob>();
  for (const { id, unit, type, state, ignoreOrder } of jobs.values()) {
    seen.set(id, { id, unit, type, state, ignoreOrder });
  }
  return seen;
}

const UP: ReadonlySet<string> = new Set(["active", "activating", "reloading"]);

/** Whether a unit is active or on its way there. */
export const isUp = ({ statuses }: HostView, unit: string): boolean =>
  UP.has(statuses.get(unit)?.active ?? "inactive");

/** Whether a unit has a job after the step. */
export function hasJob({ after }: Step, unit: string): boolean {
  for (const job of after.values()) if (job.unit === unit) return true;
  return false;
}
