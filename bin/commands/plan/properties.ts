/** What the three kinds of plans share about their properties. */
import { Option } from "commander";
import type { JudgedProperty } from "../../../core/kernel/index.js";

/** The value of {@link acceptOption}. */
export interface AcceptFlags {
  readonly accept?: readonly string[];
}

export const acceptOption = (): Option =>
  new Option(
    "--accept <names>",
    "broken or open properties that are still shown, but don't change the exit code",
  ).argParser((text: string, before: readonly string[] = []) => [
    ...before,
    ...text.split(",").map((name) => name.trim()),
  ]);

export const EXIT_CODES_HELP =
  "The exit code is 0 if all properties hold, 1 if one is broken, and otherwise 3 if one is open.";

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
