import type * as z from "zod";
import type { RawTimelineEntry } from "../actions/index.js";
import type { FaultKind } from "../fault-kinds/index.js";
import type { budgetSchema } from "./faults.js";
import type { scenarioSchema } from "./schema.js";

const COMMON_KEYS = [
  "for",
  "hosts",
  "aim",
  "one_way",
  "hold",
  "loss",
  "duplicate",
  "delay",
  "lose_unsynced",
  "lose_disk",
  "lose_all",
  "learner",
  "by",
  "reset",
  "compact",
  "again",
  "writes",
  "restart",
  "at_shutdown",
  "of",
  "problem",
  "after",
  "limit",
  "call",
  "visit",
  "times",
  "draw",
  "point",
  "points",
  "crash",
  "fail",
  "skip",
  "moves",
  "keeps_running",
  "file",
  "damage",
  "sync",
  "workload",
  "write",
  "step",
  "does",
  "any_host",
] as const;

/** The keys of all kinds of faults in a plan. The types of their rows lack the keys, so a test compares this list with the schema. */
export const PLAN_KEYS = [
  ...COMMON_KEYS,
  "id",
  "at",
  "when",
  "wait",
  "between",
  "isolate",
  "host",
  "unit",
  "port",
] as const;

/** The same for an entry of a budget. */
export const ALLOWANCE_KEYS = [...COMMON_KEYS, "count", "units", "ports"] as const;

type PlanKey = (typeof PLAN_KEYS)[number];
type AllowanceKey = (typeof ALLOWANCE_KEYS)[number];

type KeysOfEach<T> = T extends unknown ? keyof T : never;

/** What the tables of faults and actions add to the schema when the program runs. */
interface FromTables {
  faults?: {
    plan?: ({ kind: FaultKind["kind"] } & Record<PlanKey, unknown>)[];
    budget?: z.input<typeof budgetSchema> &
      Record<FaultKind["kind"], Record<AllowanceKey, unknown>>;
  };
  timeline?: ({ at: string; do: RawTimelineEntry["do"] } & Record<
    Exclude<KeysOfEach<RawTimelineEntry>, "at" | "do">,
    unknown
  >)[];
}

/** A scenario as it is written, with durations as texts such as `30s`. */
export type WrittenScenario = Omit<z.input<typeof scenarioSchema>, keyof FromTables> & FromTables;
