/** What the three kinds of plans share about their properties. */
import type { JudgedProperty } from "../../core/kernel/index.js";

/** What was found about a property, in clauses. */
interface Findings {
  readonly harm?: string | undefined;
  readonly doubt?: string | undefined;
  /** What holds if there is neither. */
  readonly claim: string;
}

/** Harm that was seen counts, whatever else is in doubt. */
export function property(name: string, { claim, doubt, harm }: Findings): JudgedProperty {
  if (harm !== undefined) return { name, state: "broken", detail: harm };
  if (doubt !== undefined) return { name, state: "open", detail: doubt };
  return { name, state: "held", detail: claim };
}

/** The claims of the default properties that several kinds of plans have. */
export const CLAIMS = {
  quorum: "etcd keeps its quorum",
  unplaced: "each pod has a place",
  "stays-down": "no workload stays down",
} as const;
