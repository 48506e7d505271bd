import type { Micros } from "../../kernel/index.js";
import type { Revision } from "../../models/etcd/index.js";
import { type CheckResult, checkLinearizable } from "../linearizability/index.js";
import { describeRequest } from "./describe.js";
import { evidenceOf, type StoreOperation } from "./evidence.js";
import type { ClientCall, ClientHistory } from "./history.js";
import { type ClockError, expiriesOf, UNSTEADY_CLOCKS } from "./leases.js";
import { findMisfit, type Misfit } from "./misfit.js";
import { sameResult, storeModel } from "./model.js";
import { rangeAnswer } from "./perform.js";
import { type Replay, replay } from "./replay.js";
import { REFUSED, type StoreRange } from "./request.js";
import { WATCH_CHECKS, type WatchReference } from "./watch-checks.js";

/** The checks of a history, by name. */
export const HISTORY_CHECKS = {
  "etcd-linearizability":
    "some order of the clients' requests respects time and explains every response",
  "etcd-lease-expiry": "a lease that nobody renews expires",
  "etcd-serializable-reads":
    "serializable reads and reads at an earlier revision return what the store held at that revision",
  "watch-filter": "a watch sends only the events that were requested",
  "watch-ordered": "a watch sends events in order of revision",
  "watch-unique": "a watch sends no event twice",
  "watch-atomic": "a watch sends all events of a revision in one response",
  "watch-bookmarkable": "a progress notification comes after all events up to its revision",
  "watch-resumable": "a watch sends the first event at or after its start revision",
  "watch-reliable": "a watch skips no event between its first and its last one",
  "watch-prev-kv": "the previous value of an event is that of the revision before",
  "watch-is-create": "an event says that it creates its key if and only if the key did not exist",
} as const;

export type HistoryCheckName = keyof typeof HISTORY_CHECKS;

/** A violation. `member` is the host that gave the response, or "". */
export interface HistoryFinding {
  readonly check: HistoryCheckName;
  readonly detail: string;
  readonly member: string;
  /** Present if one operation is to blame. */
  readonly misfit?: Misfit;
  /** The client whose watch is to blame. */
  readonly watcher?: string;
}

/** The result of a check. */
export interface HistoryVerdict {
  readonly findings: readonly HistoryFinding[];
  /**
   * The result of the search for an order. If it is `unknown`, because a limit was reached, only a few other
   * checks ran.
   */
  readonly linearizability: CheckResult;
  /** The checked operations and their model, for a picture. */
  readonly operations: readonly StoreOperation[];
  readonly model: ReturnType<typeof storeModel>;
  /** Number of operations whose outcome nobody observed. */
  readonly open: number;
  /** The findings that hold in every possible order. */
  readonly certain?: readonly HistoryFinding[];
}

export interface HistoryCheckOptions {
  /** Limit of the search for an order. When it is reached the result is `unknown`. */
  readonly stepsMax?: number;
  /** Whether to include partial orders, for a picture. */
  readonly explain?: boolean;
  /** How wrong the members' clocks were. Default: `UNSTEADY_CLOCKS`. */
  readonly clocks?: ClockError;
}

/** Far more than a history of a few thousand requests needs if every revision is known. */
const STEPS_MAX = 200_000;

/** Limits of the search for partial orders: for a picture, and to name the operation that does not fit. */
const EXPLAIN_STEPS_MAX = 1_000_000;
const MISFIT_STEPS_MAX = 50_000;

/**
 * Checks the history of all clients of a new store. It must be linearizable, stale and past reads must return
 * what the store held, and every watch must keep its nine guarantees, all according to the one order that
 * explains the calls.
 */
export function checkHistory(
  history: ClientHistory,
  options: HistoryCheckOptions = {},
): HistoryVerdict {
  const expiries = expiriesOf(history, options.clocks ?? UNSTEADY_CLOCKS);
  const { operations, told, isComplete } = evidenceOf({
    ...history,
    calls: [...history.calls, ...expiries],
  });
  const model = storeModel(told);
  const linearizability = checkLinearizable(model, operations, {
    stepsMax: options.stepsMax ?? STEPS_MAX,
    explain: true,
    explainStepsMax: options.explain === true ? EXPLAIN_STEPS_MAX : MISFIT_STEPS_MAX,
  });
  const order = linearizability.partitions.flatMap(({ linearization }) => linearization ?? []);
  const found = linearizability.verdict === "linearizable" ? replay(operations, order) : null;
  const findings: HistoryFinding[] = [];
  if (linearizability.verdict === "not-linearizable") {
    const unplaced = findMisfit(operations, linearizability.partitions[0]?.partials[0] ?? []);
    findings.push({ check: "etcd-linearizability", ...unplaced, member: "" });
  }
  const inAnyOrder = isComplete ? null : [...findings, ...watches(history, null)];
  if (found !== null) findings.push(...staleReads(history.calls, found));
  findings.push(...watches(history, found));
  const open = operations.filter((operation) => operation.output === null).length;
  return {
    findings,
    linearizability,
    operations,
    model,
    open,
    certain: inAnyOrder ?? findings,
  };
}

/** Serializable reads, and reads at an earlier revision. */
function staleReads(calls: readonly ClientCall[], found: Replay): HistoryFinding[] {
  return calls.flatMap((call): HistoryFinding[] => {
    const { request, member } = call;
    if (request.op !== "kv-range") return [];
    const past = (request.revision ?? 0) > 0;
    if (request.serializable !== true && !past) return [];
    const detail = staleRead(call, request, found, calls);
    return detail === null ? [] : [{ check: "etcd-serializable-reads", detail, member }];
  });
}

function staleRead(
  { response, returned }: ClientCall,
  request: StoreRange,
  found: Replay,
  calls: readonly ClientCall[],
): string | null {
  if (response === null || returned === null) return null;
  const asked = request.revision ?? 0;
  const what = describeRequest(request);
  if (!response.ok) {
    if (response.message !== REFUSED.compacted) return null;
    const compacted = compactionsOf(calls)(returned) > asked;
    return compacted ? null : `${what} failed because of a compaction that no client had requested`;
  }
  const { revision } = response.header;
  const state = found.states.get(asked > 0 ? asked : revision);
  if (state === undefined) {
    return `${what} returned revision ${revision}, but the last revision of the store is ${found.last}`;
  }
  if (asked > revision) return `${what} was answered at the earlier revision ${revision}`;
  const same = sameResult(response.result, rangeAnswer(state.keys, request));
  return same ? null : `${what} did not return what the store held at revision ${state.revision}`;
}

function watches(history: ClientHistory, found: Replay | null): HistoryFinding[] {
  const reference: WatchReference = { replay: found, compactedBy: compactionsOf(history.calls) };
  const findings: HistoryFinding[] = [];
  for (const watch of history.watches) {
    for (const check of CHECK_NAMES) {
      const detail = WATCH_CHECKS[check](watch, reference);
      if (detail === null) continue;
      findings.push({
        check,
        detail: `${watch.client}: ${detail}`,
        member: watch.member,
        watcher: watch.client,
      });
    }
  }
  return findings;
}

const CHECK_NAMES = Object.keys(WATCH_CHECKS).filter(
  (name): name is keyof typeof WATCH_CHECKS => name in WATCH_CHECKS,
);

/** Returns the highest revision for which a compaction had been requested by a time; 0 for none. */
function compactionsOf(calls: readonly ClientCall[]): (at: Micros) => Revision {
  const asked = calls.flatMap(({ request, invoked }) =>
    request.op === "kv-compact" ? [{ revision: request.revision, invoked }] : [],
  );
  return (at) =>
    asked.reduce(
      (most, { revision, invoked }) => (invoked <= at ? Math.max(most, revision) : most),
      0,
    );
}
