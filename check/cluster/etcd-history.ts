import { type ClockError, checkHistory } from "../../core/clients/workload/index.js";
import { SECOND } from "../../core/kernel/index.js";
import { type Now, noteRelevant, type Said } from "../../core/view/index.js";
import { Breach, type Predicate, PropertyMistake } from "../../sim/runs/index.js";
import { EtcdClaims } from "./etcd-claims.js";
import { needWords, reading } from "./ready-made.js";

/** Leases follow a monotonic clock. But a leader that is cut off renews them until its election timeout has passed. */
const CLOCKS: ClockError = { drift: 0, jumps: SECOND };

/**
 * The requests and responses of etcd's v3 API that programs say are linearizable, no lease ends early, and watches keep their
 * guarantees. It judges a server that begins empty, every two seconds and at the end.
 *
 * - A request is `{ id, call, message }`, and optionally the `member` that is asked. `call` is `Range`, `Put`, `DeleteRange`,
 *   `Txn`, `Compact`, `LeaseGrant`, `LeaseRevoke`, `LeaseKeepAlive` or `Watch`.
 * - A response is `{ id, message }`, or `{ id, error }` with etcd's text. A watch has one for each of its responses.
 * - A `message` has the fields of etcd's protobuf, with keys and values as text, enumerations by name, and large integers as
 *   strings.
 *
 * No two requests may put the same value, and the client must not repeat requests by itself. Watches of all keys should cover
 * every revision, or else too many outcomes stay unknown. Serializable reads, sorted or filtered ranges and nested transactions
 * stop the check with an error. A lease may end one second early, and that it ends at all is not checked.
 */
export function etcdHistory(request = "request", response = "response"): Predicate {
  needWords("etcdHistory", request, response);
  /** By the first claim of a run. */
  const runs = new WeakMap<Said, EtcdClaims>();
  const check = (now: Now, ends: boolean): boolean => {
    const [requests, responses] = [now.said(request), now.said(response)];
    const first = requests[0] ?? responses[0];
    if (first === undefined) return true;
    const claims = runs.getOrInsertComputed(first, () => new EtcdClaims(request));
    if (claims.add(requests, responses) || ends) judge(claims, ends);
    noteRelevant(now, "successful calls", claims.calls.filter((call) => call.response?.ok).length);
    return true;
  };
  // A search after each claim would cost more than the run.
  const holds: Predicate = (now) => now.seconds % 2 !== 0 || check(now, false);
  return Object.assign(reading(response, holds), { atEnd: (now: Now) => check(now, true) });
}

function judge(claims: EtcdClaims, ends: boolean): void {
  // Later responses settle most requests whose outcome is unknown now.
  const limit = ends ? {} : { stepsMax: 20 * claims.calls.length };
  const {
    findings,
    linearizability,
    certain = [],
  } = checkHistory(claims, { clocks: CLOCKS, ...limit });
  for (const { detail, misfit, watcher } of certain) {
    const isAt = (at: number | null, seconds?: number): boolean =>
      ((at ?? 0) / SECOND).toFixed(3) === seconds?.toFixed(3);
    const culprit =
      claims.calls.find(
        (call) => isAt(call.invoked, misfit?.from) && isAt(call.returned, misfit?.to),
      ) ?? claims.watches.find(({ client }) => client === watcher);
    const asked = culprit?.member ? ` at ${culprit.member}` : "";
    const text =
      misfit &&
      `${misfit.request}${asked} returned ${misfit.found}, but the other operations leave only ${misfit.possible}`;
    throw new Breach(text ?? detail, culprit?.claims ?? []);
  }
  if (ends && (linearizability.verdict === "unknown" || findings.length > 0))
    throw new PropertyMistake(
      "too many requests have an unknown outcome; watch all keys, or make fewer requests",
    );
}
