import {
  compareNames,
  listNames,
  ofMany,
  ofOne,
  type Predicate,
} from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import { jointCause, type RootCause, rootCause } from "./root-cause.js";

/** Why something happened. */
export interface Reason {
  /** What comes before the names, such as `fleet could not renew the registration of`; usually nothing. */
  readonly lead?: string;
  /** The hosts or units that did it; empty if `text` is a whole clause. */
  readonly who: readonly string[];
  /** What they did, such as `lost power`. */
  readonly text: Predicate;
  /** The facts that show it, from its origin on. */
  readonly facts: readonly LoggedFact[];
  /** Absent if the evidence ends before a root cause. */
  readonly cause?: RootCause | undefined;
  /** What is not known, each with the log that would tell. */
  readonly missing?: readonly string[];
  /** It only passes on what happened to another unit, so it is left out beside the reason of that unit. */
  readonly isEffect?: boolean;
  /** It says why something lasted rather than why it began, so it comes last. */
  readonly isAside?: boolean;
  /** systemd refuses to start the unit again. */
  readonly isAtStartLimit?: boolean;
  /** The message with which the unit ended, if `text` only quotes that. */
  readonly lastWords?: string;
  /** The reasons that it was joined from, if these may still be joined with others. */
  readonly parts?: readonly Reason[];
}

/** A reason that is a clause by itself. */
export function clause(text: Predicate, ...facts: readonly (LoggedFact | null)[]): Reason {
  return { who: [], text, facts: facts.filter((fact) => fact !== null) };
}

/** What a host did, with a root cause that these facts show. */
export function did(
  host: string,
  text: Predicate,
  kind: string,
  ...facts: readonly (LoggedFact | null)[]
): Reason {
  const cause = rootCause(kind, [host], ...facts);
  return { who: [host], text, facts: cause.facts, cause };
}

/** The lead of reasons about the etcd of hosts. Their verb stays singular. */
export const ETCD_ON = "etcd on";

/** A reason whose text is a whole clause. */
export interface Joined extends Reason {
  readonly text: string;
  readonly clauses: readonly string[];
}

/** Different reasons in one sentence. The others are left out. */
const CLAUSES_MAX = 3;

/**
 * Joins reasons to one clause: `core-1 and core-3 rebooted, and core-2 lost power`.
 *
 * @param subject - the names that the sentence begins with, for which the clause has `it` or `they`
 */
export function joinReasons(all: readonly Reason[], subject: readonly string[] = []): Joined {
  const parts = all.flatMap((reason) => reason.parts ?? reason);
  const reasons = [
    ...parts.filter(({ isAside }) => isAside !== true),
    ...parts.filter(({ isAside }) => isAside === true),
  ];
  const groups = new Map<
    string,
    { readonly lead: string; readonly text: Predicate; readonly names: Set<string> }
  >();
  const roots = new Set(
    reasons.flatMap(({ cause, isEffect }) =>
      isEffect === true ? [] : (cause?.facts[0]?.index ?? []),
    ),
  );
  for (const { lead = "", who, text, cause, isEffect } of reasons) {
    if (isEffect === true && roots.has(cause?.facts[0]?.index ?? -1)) continue;
    if (text === "" && who.length === 0) continue;
    const key = `${lead}|${ofOne(text)}`;
    const group = groups.getOrInsert(key, { lead, text, names: new Set() });
    for (const name of who) group.names.add(name);
  }
  // After a clause about something else, `it` would be taken for that.
  let isClear = true;
  const clauses = [...groups.values()].slice(0, CLAUSES_MAX).map(({ lead, text, names }) => {
    const isOne = names.size === 1;
    const isSubject =
      names.size > 0 && names.size === subject.length && subject.every((name) => names.has(name));
    isClear &&= isSubject;
    const pronoun = isOne ? "it" : lead === "" ? "they" : "them";
    const about = names.size > 1 && !lead.startsWith(ETCD_ON) ? ofMany(text) : ofOne(text);
    const words = [lead, isClear ? pronoun : listNames([...names].sort(compareNames)), about];
    return words
      .filter((word) => word !== "")
      .join(" ")
      .replaceAll(" ,", ",");
  });
  // The same explanation in brackets is given once.
  for (const [i, words] of clauses.entries()) {
    const [, head, bracket] = /^(.*?) (\(.{30,}\))$/.exec(words) ?? [];
    if (
      head !== undefined &&
      bracket !== undefined &&
      clauses.slice(0, i).some((other) => other.endsWith(bracket))
    )
      clauses[i] = head;
  }
  return {
    who: [],
    text: [clauses.slice(0, -1).join(", "), clauses.at(-1)].filter(Boolean).join(", and "),
    clauses,
    isAtStartLimit: reasons.some(({ isAtStartLimit }) => isAtStartLimit),
    facts: reasons.flatMap(({ facts }) => facts),
    cause: jointCause(reasons.flatMap(({ cause }) => cause ?? [])),
    missing: [...new Set(reasons.flatMap(({ missing }) => missing ?? []))],
  };
}
