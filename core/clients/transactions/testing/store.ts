/** A plain store of lists for each level of isolation, which shares no code with the checker. */
import type { Isolation, Step, Transaction } from "../index.js";

export interface Plan {
  readonly steps: readonly { readonly op: "append" | "read"; readonly key: number }[];
  /** Whether the client rolls back or commits, and whether the reply gets lost. */
  readonly commits: boolean;
  readonly isSilent: boolean;
  /** How many commits behind the snapshot is, at the levels that allow a stale one. */
  readonly lag: number;
}

const SESSIONS = 4;
const VERSIONS_KEPT = 8;

type Version = ReadonlyMap<number, readonly number[]>;

/**
 * @param turns - each picks the session that takes its next step. After the last, they repeat
 * @param last - runs when all others have ended
 */
export function execute(
  level: Isolation,
  plans: readonly Plan[],
  turns: readonly number[],
  last?: Plan,
): Transaction[] {
  const versions: Version[] = [new Map()];
  const latest = (): Version => versions.at(-1) ?? new Map();
  const history: Transaction[] = [];
  let [clock, lastValue] = [0, 0];

  function* run({ steps, commits, isSilent, lag }: Plan, name: string): Generator<void> {
    const began = ++clock;
    yield;
    const behind = level === "strict-serializable" ? 0 : Math.min(lag, versions.length - 1);
    const snapshot = versions.at(-1 - behind) ?? latest();
    const own = new Map<number, number[]>();
    const done: Step[] = [];
    for (const { op, key } of steps) {
      const mine = own.get(key) ?? [];
      const base = (level === "read-committed" ? latest() : snapshot).get(key) ?? [];
      if (op === "read") done.push({ op, key, list: [...base, ...mine] });
      else {
        own.set(key, [...mine, ++lastValue]);
        done.push({ op, key, value: lastValue });
      }
      yield;
    }
    // The first committer wins. A transaction that only reads has its place at its snapshot.
    const checksReads = level.endsWith("serializable") && own.size > 0;
    const checked = checksReads ? steps.map(({ key }) => key) : [...own.keys()];
    const conflicts =
      level !== "read-committed" && checked.some((key) => latest().get(key) !== snapshot.get(key));
    const isCommitted = commits && !conflicts;
    if (isCommitted) {
      const next = new Map(latest());
      for (const [key, values] of own) next.set(key, [...(next.get(key) ?? []), ...values]);
      if (versions.push(next) > VERSIONS_KEPT) versions.shift();
    }
    // A client that has given up says so before the commit happens.
    if (isSilent) history.push({ name, outcome: "unknown", steps: done, began, ended: began });
    yield;
    const outcome = isCommitted ? "committed" : "aborted";
    if (!isSilent) history.push({ name, outcome, steps: done, began, ended: ++clock });
  }

  const open = plans.map((plan, i) => run(plan, `T${i + 1}`));
  for (let i = 0; open.length > 0; i++) {
    const chosen = (turns[i % turns.length] ?? 0) % Math.min(SESSIONS, open.length);
    if (open[chosen]?.next().done) open.splice(chosen, 1);
  }
  if (last !== undefined) Array.from(run(last, "last"));
  return history;
}
