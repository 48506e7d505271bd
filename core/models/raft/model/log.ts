import type { Entry } from "../entry.js";
import type { LogIndex, Term } from "../types.js";
import type { Model } from "./state.js";

export function lastIndexOf<D, S>({ base, entries }: Model<D, S>): LogIndex {
  return base.index + entries.length;
}

/** The term of an entry; null if the log doesn't have it, or no longer. */
export function termOf<D, S>({ base, entries }: Model<D, S>, index: LogIndex): Term | null {
  if (index === base.index) return base.term;
  return entries[index - base.index - 1]?.term ?? null;
}

export function lastTermOf<D, S>(model: Model<D, S>): Term {
  return termOf(model, lastIndexOf(model)) ?? 0;
}

/** The entries from `from` up to `to`. */
export function entriesOf<D, S>(
  { base, entries }: Model<D, S>,
  from: LogIndex,
  to: LogIndex,
): readonly Entry<D>[] {
  return entries.slice(from - base.index - 1, to - base.index);
}

/** Writes entries into the log. They replace everything from the first of them on. */
export function writeEntries<D, S>(model: Model<D, S>, entries: readonly Entry<D>[]): void {
  const first = entries[0]?.index;
  if (first === undefined) return;
  model.entries.length = first - model.base.index - 1;
  model.entries.push(...entries);
  model.written = Math.min(model.written, first - 1);
  model.writing = Math.min(model.writing, first - 1);
  model.changedFrom = Math.min(model.changedFrom, first);
}

/**
 * Where two logs can match at most, if one has an entry of `term` at `index` or later: at the last entry whose term is
 * not higher. It saves a round trip for each entry in conflict (section 5.3 of the Raft paper).
 */
export function lastPossibleMatch<D, S>(
  model: Model<D, S>,
  index: LogIndex,
  term: Term,
): { readonly index: LogIndex; readonly term: Term } {
  let at = index;
  while (at > 0 && (termOf(model, at) ?? 0) > term) at--;
  return { index: at, term: at === 0 ? 0 : (termOf(model, at) ?? 0) };
}
