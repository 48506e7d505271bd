import {
  findAnomaly,
  ISOLATIONS,
  type Isolation,
  type Transaction,
} from "../../core/clients/transactions/index.js";
import {
  type ClaimedTransaction,
  type Now,
  noteRelevant,
  type Said,
  transactionsIn,
} from "../../core/view/index.js";
import { Breach, type Predicate, PropertyMistake } from "../../sim/runs/index.js";
import { mistake, needWords, reading } from "./ready-made.js";

/** The whole history is judged again when it has grown by this factor, so all judgements together take linear time. */
const GROWTH = 1.25;

const REPEATABLE_READ =
  "Databases differ on repeatable read: PostgreSQL promises snapshot-isolation, and by the standard it is serializable for these transactions";

/**
 * The transactions that programs, daemons or the built-in client say have no anomaly which this level forbids.
 *
 * - `begin` is `{ id: 1, steps: [{ op: "append", key: "x", value: 7 }, { op: "read", key: "y" }] }`.
 * - `end` is `{ id: 1, outcome: "committed", lists: [null, [3, 5]] }` or `{ id: 1, outcome: "aborted" }`. Leave it out if the
 *   outcome is unknown.
 *
 * The order of a session's transactions is not judged, so a replica may lag, except with `strict-serializable`.
 */
export function isolated(level: Isolation, begin = "begin", end = "end"): Predicate {
  needWords("isolated", begin, end);
  if (!ISOLATIONS.includes(level)) {
    const hint = /^repeatable/i.test(level) ? `. ${REPEATABLE_READ}` : "";
    throw new PropertyMistake(`the level is "${level}"; expected ${ISOLATIONS.join(", ")}${hint}`);
  }
  /** By the first end of a run: how many ends were judged, and how many transactions had met another. */
  const judged = new WeakMap<Said, { readonly ends: number; readonly contended: number }>();
  const check = (now: Now, growth: number): true => {
    const ends = now.said(end);
    const [first] = ends;
    let last = (first && judged.get(first)) ?? { ends: 0, contended: 0 };
    if (first !== undefined && ends.length > last.ends * growth) {
      const history = transactionsIn(now.said(begin), ends);
      if (!Array.isArray(history)) throw mistake(history.claim, history.expected);
      judge(history, level);
      last = { ends: ends.length, contended: countContended(history) };
      judged.set(first, last);
    }
    noteRelevant(now, "committed transactions that overlap on a list", last.contended);
    return true;
  };
  const holds = reading(end, (now) => check(now, GROWTH));
  return Object.assign(holds, { atEnd: (now: Now) => check(now, 1) });
}

function judge(history: readonly ClaimedTransaction[], level: Isolation): void {
  let anomaly: ReturnType<typeof findAnomaly>;
  try {
    anomaly = findAnomaly(history, level);
  } catch (error) {
    throw error instanceof RangeError ? new PropertyMistake(error.message) : error;
  }
  if (anomaly === null) return;
  const { name, reasons, transactions } = anomaly;
  const claims = history.flatMap((each) => (transactions.includes(each) ? each.claims : []));
  claims.sort((a, b) => a.seq - b.seq);
  throw new Breach(`${name}: ${reasons.join("; ")}`, claims);
}

/**
 * The committed transactions that began while another one was using one of their lists, and of which one of the two appends to it.
 * Without those, a store passes that has no isolation at all. An abort counts as the other one, because a right store may abort it.
 *
 * @param history - in the order of the beginnings
 */
function countContended(history: readonly Transaction[]): number {
  const busyUntil = new Map<unknown, { read: number; append: number }>();
  const contended = history.filter(({ outcome, steps, began, ended }) => {
    const meets = steps.some(({ op, key }) => {
      const { read = -1, append = -1 } = busyUntil.get(key) ?? {};
      return append > began || (op === "append" && read > began);
    });
    for (const { op, key } of steps) {
      const until = busyUntil.get(key) ?? { read: -1, append: -1 };
      busyUntil.set(key, { ...until, [op]: Math.max(until[op], ended ?? -1) });
    }
    return meets && outcome === "committed";
  });
  return contended.length;
}
