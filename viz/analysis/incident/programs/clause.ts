import type { Micros } from "../../../../core/kernel/index.js";
import { copyOf, printable, textOf } from "../../../../core/view/index.js";
import type { LoggedFact, Timeline } from "../../timeline/index.js";

/** What the subject of a clause did, `took "lock"`, or what happened to something of its own, `lease ran out`. */
export type Deed = string | { readonly its: string };

/** A part of the sentence about a failure, with the facts that show it. */
export interface Clause {
  /** The copy or host that it begins with; "" if `text` is all of it. */
  readonly who: string;
  readonly text: Deed;
  /** The last one is the event itself. */
  readonly facts: readonly LoggedFact[];
}

/** What the rules of a story look at. */
export interface Scene {
  readonly timeline: Timeline;
  /** The facts about programs and leases up to the violation. */
  readonly facts: readonly LoggedFact[];
  /** When the first of the faults began that the story tells. */
  readonly from: Micros;
  /** The copies whose claims broke the property, and the hosts of those faults. */
  readonly suspects: ReadonlySet<string>;
  /** The built-in client makes the writes. */
  readonly hasClient: boolean;
}

export const whoOf = ({ host, data }: LoggedFact): string => copyOf(host, data);

export const keyOf = ({ data }: LoggedFact): string => textOf(data, "key");

/** A text of a user's program, in quotes and not too long for a sentence. */
export function quoted(text: string): string {
  return `"${shortened(text)}"`;
}

export function shortened(text: string, most = 60): string {
  return printable(text.length > most ? `${text.slice(0, most - 1)}…` : text);
}

/** What a fact `program.said` says: `issued 9`. */
export function claimOf({ data }: LoggedFact): string {
  return shortened(`${textOf(data, "what")} ${textOf(data, "value")}`.trimEnd());
}

/** Joins clauses in the order of their events: `app-2 was paused for 5.0 s, its lease ran out, and app-1 took "lock"`. */
export function joinClauses(clauses: readonly Clause[]): string {
  const index = ({ facts }: Clause) => facts.at(-1)?.index ?? 0;
  const sorted = clauses
    .toSorted((a, b) => index(a) - index(b))
    .filter(({ who, text }, i, all) => who !== all[i - 1]?.who || text !== all[i - 1]?.text);
  const texts = sorted.map(({ who, text }, i) => {
    const isSame = who === sorted[i - 1]?.who;
    if (typeof text !== "string") return `${isSame ? "its" : `${who}'s`} ${text.its}`;
    if (who === "") return text;
    return `${isSame ? "it" : who} ${text}`;
  });
  const last = texts.pop() ?? "";
  return texts.length === 0 ? last : `${texts.join(", ")}, and ${last}`;
}

/** A verdict without its details, which begin at a bracket or a comma outside of quotes. */
export const firstWordsOf = (verdict: string): string =>
  /^[^"]{10,}?(?= \(|[,;:] )/.exec(verdict)?.[0] ?? verdict;
