import type { Micros } from "../../../core/kernel/index.js";
import { printable, type TraceNote } from "../../../core/view/index.js";
import type { Broken } from "../../../sim/campaign/index.js";
import {
  lifeOfValue,
  lostPeer,
  staleRead,
  versionLines,
  withoutUnits,
} from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Explanation } from "./moments.js";

/** The failure of a server, for a reader who knows nothing of the simulated hosts. */
export interface Summary {
  readonly what: string;
  /** "" if nothing is known. */
  readonly why: string;
  readonly steps: readonly { readonly at: Micros; readonly text: string }[];
  /** Which server runs which version, if there are two. */
  readonly versions: readonly string[];
}

/** The value of the built-in client's lost write. */
export const lostValueOf = ({ detail }: Pick<Broken, "detail">): string | undefined =>
  /(vq\d{6}).*, was lost$/s.exec(detail)?.[1];

/** With its defaults, SQLite may lose the last commits with the power, as its manual says. */
const SQLITE_JOURNAL = /\S-(?:journal|wal)\b|sqlite3Pager/;
const SQLITE_ADVICE = ". If this is SQLite, set PRAGMA synchronous=EXTRA on each connection";

/** A fault at a call matters only when it strikes. */
const WAITING = /^a fault watched /;

export function summaryOf(
  timeline: Timeline,
  first: Broken,
  { sentence, moments }: Explanation,
  trace: readonly TraceNote[],
): Summary {
  const detail = printable(first.detail);
  const what = detail !== "" && sentence.startsWith(detail) ? detail : sentence;
  const versions = versionLines(timeline);
  const stale = staleRead(timeline, trace);
  if (stale !== null) return { what: stale.what, why: stale.why, steps: stale.rows, versions };
  const life = lifeOfValue(timeline, trace) ?? lostPeer(timeline, trace);
  if (life !== null) {
    const advice = SQLITE_JOURNAL.test(life.why) ? SQLITE_ADVICE : "";
    return { what, why: life.why + advice, steps: life.rows, versions };
  }
  const steps = moments
    .filter(({ text }) => !WAITING.test(text))
    .map(({ at, text }) => ({ at, text: withoutUnits(text) }));
  return {
    what,
    why: withoutUnits(sentence.slice(what.length).replace(/^: /, "")),
    steps,
    versions,
  };
}
