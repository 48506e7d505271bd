import { listNames } from "../../core/view/index.js";
import { compareNames, type LoggedFact } from "../timeline/index.js";
import { pluralOf } from "./plural.js";
import { jointCause, type RootCause } from "./root-cause.js";

/** Why something happened. */
export interface Reason {
  /** What comes before the names, such as `fleet could not renew the registration of`; usually nothing. */
  readonly lead?: string;
  /** The hosts or units that did it; empty if `text` is a whole clause. */
  readonly who: readonly string[];
  /** What they did, such as `lost power`. */
  readonly text: string;
  /** The facts that show it, from its origin on. */
  readonly facts: readonly LoggedFact[];
  /** Absent if the evidence ends before a root cause. */
  readonly cause?: RootCause | undefined;
  /** What is not known, each with the log that would tell. */
  readonly missing?: readonly string[];
}

/** A reason that is a clause by itself. */
export function clause(text: string, ...facts: readonly (LoggedFact | null)[]): Reason {
  return { who: [], text, facts: facts.filter((fact) => fact !== null) };
}

/** Different reasons in one sentence. The others are left out. */
const CLAUSES_MAX = 3;

/** Joins reasons to one clause: `core-1 and core-3 rebooted, and core-2 lost power`. */
export function joinReasons(reasons: readonly Reason[]): Reason {
  const groups = new Map<
    string,
    { readonly lead: string; readonly text: string; readonly names: Set<string> }
  >();
  for (const { lead = "", who, text } of reasons) {
    if (text === "" && who.length === 0) continue;
    const key = `${lead}|${text}`;
    const group = groups.get(key) ?? { lead, text, names: new Set() };
    groups.set(key, group);
    for (const name of who) group.names.add(name);
  }
  const clauses = [...groups.values()].slice(0, CLAUSES_MAX).map(({ lead, text, names }) => {
    const about = names.size > 1 ? pluralOf(text) : text;
    const words = [lead, listNames([...names].sort(compareNames)), about];
    return words
      .filter((word) => word !== "")
      .join(" ")
      .replaceAll(" ,", ",");
  });
  const last = clauses.pop() ?? "";
  const text = clauses.length === 0 ? last : `${clauses.join(", ")}, and ${last}`;
  return {
    who: [],
    text,
    facts: reasons.flatMap(({ facts }) => facts),
    cause: jointCause(reasons.flatMap(({ cause }) => cause ?? [])),
    missing: [...new Set(reasons.flatMap(({ missing }) => missing ?? []))],
  };
}
