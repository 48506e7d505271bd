import type { Micros } from "../../kernel/index.js";
import type {
  KeyValue,
  LeaseId,
  OpResponse,
  Revision,
  V3Response,
  V3Result,
} from "../../models/etcd/index.js";
import type { Operation } from "../linearizability/index.js";
import type { ClientCall, ClientHistory, ClientWatch } from "./history.js";
import { changedNothing, changeName, type KnownChanges, type StoreOutput } from "./model.js";
import {
  inStoreRange,
  keysPut,
  mayDelete,
  onlyReads,
  REFUSED,
  type StoreRequest,
  valuesOf,
} from "./request.js";

export type StoreOperation = Operation<StoreRequest, StoreOutput>;

/** The input for the search for an order. */
export interface Evidence {
  readonly operations: readonly StoreOperation[];
  readonly told: KnownChanges;
  /** Whether all changes up to the last observed revision are known. */
  readonly isComplete: boolean;
}

/**
 * Converts the calls of a history to operations of `storeModel`, and settles requests with an unknown outcome
 * from what the clients observed. An open request would fork the search at every later revision. Most can be
 * settled, and settling one never makes a wrong history pass:
 *
 * - Only one request puts a given value. If a read or a watch shows the value, the request took effect
 *   at that revision, and before it was observed.
 * - A request had no effect if none of its values was observed although all changes are known: either every
 *   revision belongs to a request with a known outcome, or watches of all keys cover them.
 * - A deletion has no value. It is settled if it is the only request that can explain an observed deletion,
 *   or if no deletion is left to explain. Otherwise the search places it where its changes were observed, and must
 *   do so: a read that finds nothing at that revision is added.
 *
 * Reads without a result are left out. etcd's robustness tests settle requests in the same way from the members'
 * write-ahead logs (tests/robustness/validate/patch_history.go).
 */
export function evidenceOf(history: ClientHistory): Evidence {
  const seen = new Observations(history);
  const clients = new Map<string, number>();
  const clientOf = (name: string): number => {
    const number = clients.get(name) ?? clients.size;
    clients.set(name, number);
    return number;
  };
  const operations: StoreOperation[] = [];
  for (const call of history.calls) {
    const client = clientOf(call.client);
    const operation = operationOf(call, client, seen);
    if (operation !== null) operations.push(operation);
  }
  operations.push(...seen.deletionsToPlace(clientOf("")));
  return { operations, told: (revision) => seen.changesAt(revision), isComplete: seen.complete };
}

function operationOf(call: ClientCall, client: number, seen: Observations): StoreOperation | null {
  const { request: input, response, invoked, returned } = call;
  if (!call.sent) return null;
  if (returned !== null && response !== null) {
    if (onlyReads(input) && !isLinearizable(input)) return null;
    const output: StoreOutput = response.ok
      ? { revision: response.header.revision, result: response.result, refusal: null }
      : { revision: null, result: null, refusal: response.message };
    return { client, input, output, call: invoked, return: returned };
  }
  // Nobody learnt the id of a lease that was granted without an answer, so nobody uses it.
  if (onlyReads(input) || input.op === "kv-compact" || input.op === "lease-grant") return null;
  const settled = seen.settle(call);
  // Nobody observes the end of a lease without keys, but its later use fails.
  const isMissed = input.op === "lease-revoke" && seen.isMissing(input.id);
  if (settled === "no effect" && !isMissed) return null;
  if (settled === "no effect") return { client, input, output: null, call: invoked, return: null };
  if (settled === "open") return { client, input, output: null, call: invoked, return: null };
  const output: StoreOutput = { revision: settled.revision, result: null, refusal: null };
  return { client, input, output, call: invoked, return: Math.max(invoked, settled.at) };
}

/** Whether the response must fit the common order. Serializable reads may be stale. */
function isLinearizable(request: StoreRequest): boolean {
  if (request.op === "lease-keep-alive") return false;
  return request.op !== "kv-range" || request.serializable !== true;
}

interface Sighting {
  readonly revision: Revision;
  readonly at: Micros;
}

/** A deletion: the keys, with the lease of each if it is known, and when it was first observed. */
interface Deletion {
  readonly keys: Map<string, LeaseId | null>;
  at: Micros;
}

const NOBODY_ELSES: ReadonlySet<string> = new Set();

/** What clients observed of their own and others' requests. */
class Observations {
  readonly #values = new Map<string, Sighting>();
  readonly #deletions = new Map<Revision, Deletion>();
  readonly #changes = new Map<Revision, Set<string>>();
  /** Revisions covered by a watch of all keys. */
  readonly #covered: readonly Stretch[];
  /** Whether all changes up to the last observed revision are known. */
  readonly complete: boolean;
  /** Revisions whose requests are known. */
  readonly #explained = new Set<Revision>();
  /** Deletions whose request is unknown, with the requests that may have made them. */
  readonly #unexplained = new Map<Revision, ClientCall[]>();
  readonly #suspects = new Map<ClientCall, Revision[]>();
  /** Leases that a request did not find. */
  readonly #missing = new Set<LeaseId>();

  constructor({ calls, watches }: ClientHistory) {
    for (const call of calls) this.#readAnswer(call);
    for (const watch of watches) this.#readWatch(watch);
    this.#covered = coveredBy(calls, watches);
    this.#suspect(calls);
    this.complete = this.#isComplete(lastRevision(calls, watches));
  }

  /**
   * All changes of a revision; undefined if no watch of all keys covers it. Every revision has changes, so an
   * empty set means that a watch left some out, which its own check reports.
   */
  changesAt(revision: Revision): ReadonlySet<string> | undefined {
    const isCovered = this.#covered.some(({ from, to }) => from <= revision && revision <= to);
    const told = isCovered ? this.#changes.get(revision) : undefined;
    // The revision belongs to a request with a known outcome.
    return told ?? (this.#explained.has(revision) ? NOBODY_ELSES : undefined);
  }

  /** The outcome of a request without a response, as far as it was observed. */
  settle(call: ClientCall): Sighting | "no effect" | "open" {
    const sighting = this.#sightingOf(call.request);
    if (sighting !== null) return sighting;
    const suspected = this.#suspects.get(call) ?? [];
    const [revision] = suspected;
    if (revision === undefined) return this.complete ? "no effect" : "open";
    const alone = suspected.length === 1 && this.#unexplained.get(revision)?.length === 1;
    const deletion = this.#deletions.get(revision);
    return alone && this.complete && deletion !== undefined
      ? { revision, at: deletion.at }
      : "open";
  }

  /** Reads that demand the observed deletions of which the request is not certain. */
  deletionsToPlace(client: number): StoreOperation[] {
    const reads: StoreOperation[] = [];
    for (const [revision, suspects] of this.#unexplained) {
      const deletion = this.#deletions.get(revision);
      const [key] = deletion?.keys.keys() ?? [];
      if (deletion === undefined || key === undefined || suspects.length === 0) continue;
      if (suspects.some((call) => typeof this.settle(call) === "object")) continue;
      const call = Math.min(...suspects.map(({ invoked }) => invoked));
      const result = { op: "kv-range", kvs: [], more: false, count: 0 } as const;
      const output = { revision, result, refusal: null };
      reads.push({ client, input: { op: "kv-range", key }, output, call, return: deletion.at });
    }
    return reads;
  }

  /** Whether a request found that the lease does not exist. */
  isMissing(lease: LeaseId): boolean {
    return this.#missing.has(lease);
  }

  #isComplete(last: Revision): boolean {
    for (let revision = 2; revision <= last; revision++) {
      if (this.changesAt(revision) === undefined) return false;
    }
    return true;
  }

  #sightingOf(request: StoreRequest): Sighting | null {
    for (const value of valuesOf(request)) {
      const sighting = this.#values.get(value);
      if (sighting !== undefined) return sighting;
    }
    return null;
  }

  #readAnswer({ request, response, returned }: ClientCall): void {
    if (response?.ok === false && response.message === REFUSED.leaseNotFound) {
      if (request.op === "kv-put") this.#missing.add(request.lease ?? "");
      if (request.op === "lease-revoke") this.#missing.add(request.id);
    }
    if (response?.ok !== true || returned === null) return;
    for (const kv of keyValuesIn(response.result)) this.#sawValue(kv, returned);
  }

  #readWatch({ told }: ClientWatch): void {
    const leases = new Map<string, LeaseId>();
    for (const { at, told: response } of told) {
      for (const { type, kv, prevKv } of response.events) {
        const names = this.#changes.get(kv.modRevision) ?? new Set();
        this.#changes.set(kv.modRevision, names.add(changeName(kv.key, type === "put")));
        if (type === "put") {
          leases.set(kv.key, kv.lease);
          this.#sawValue(kv, at);
        } else {
          this.#sawDeletion(kv, prevKv?.lease ?? leases.get(kv.key) ?? null, at);
        }
        if (prevKv !== undefined) this.#sawValue(prevKv, at);
      }
    }
  }

  #sawValue({ value, modRevision: revision }: KeyValue, at: Micros): void {
    const known = this.#values.get(value);
    if (known === undefined || at < known.at) this.#values.set(value, { revision, at });
  }

  #sawDeletion({ key, modRevision }: KeyValue, lease: LeaseId | null, at: Micros): void {
    const known = this.#deletions.get(modRevision);
    if (known === undefined) {
      this.#deletions.set(modRevision, { keys: new Map([[key, lease]]), at });
      return;
    }
    known.keys.set(key, lease ?? known.keys.get(key) ?? null);
    known.at = Math.min(known.at, at);
  }

  #suspect(calls: readonly ClientCall[]): void {
    const open: ClientCall[] = [];
    const explained = this.#explained;
    for (const call of calls) {
      const { request, response } = call;
      const sighting = response === null ? this.#sightingOf(request) : null;
      if (sighting !== null) explained.add(sighting.revision);
      else if (response === null && call.sent) open.push(call);
      else if (response?.ok === true && this.#explains(request, response)) {
        explained.add(response.header.revision);
      }
    }
    for (const [revision, deletion] of this.#deletions) {
      if (explained.has(revision)) continue;
      const suspects = open.filter(
        ({ request, invoked }) => invoked <= deletion.at && mayHaveMade(request, deletion),
      );
      this.#unexplained.set(revision, suspects);
      for (const call of suspects) {
        this.#suspects.set(call, [...(this.#suspects.get(call) ?? []), revision]);
      }
    }
  }

  /** Whether a request with this response made the changes of its revision. */
  #explains(
    request: StoreRequest,
    { header, result }: V3Response & { readonly ok: true },
  ): boolean {
    const { revision } = header;
    if (request.op === "lease-revoke") {
      // The lease may have had no keys. Then the revision belongs to another request.
      const deletion = this.#deletions.get(revision);
      return deletion !== undefined && mayHaveMade(request, deletion);
    }
    return request.op !== "lease-grant" && !onlyReads(request) && !changedNothing(result);
  }
}

function mayHaveMade(request: StoreRequest, { keys }: Deletion): boolean {
  return [...keys].every(([key, lease]) => mayDelete(request, key, lease));
}

function keyValuesIn(result: V3Result): readonly KeyValue[] {
  switch (result.op) {
    case "kv-range":
      return result.kvs;
    case "kv-put":
      return result.prevKv === undefined ? [] : [result.prevKv];
    case "kv-delete-range":
      return result.prevKvs;
    case "kv-txn":
      return result.responses.flatMap((response: OpResponse) => keyValuesIn(response));
    default:
      return [];
  }
}

/** Revisions between two others, inclusive. */
interface Stretch {
  readonly from: Revision;
  readonly to: Revision;
}

/** The revisions covered by watches of all keys that requests put, ordered by their start. */
function coveredBy(calls: readonly ClientCall[], watches: readonly ClientWatch[]): Stretch[] {
  const keys = [...new Set(calls.flatMap(({ request }) => keysPut(request)))];
  const stretches: Stretch[] = [];
  for (const { request, told } of watches) {
    if (request.noPut === true || request.noDelete === true) continue;
    if (!keys.every((key) => inStoreRange(key, request.key, request.rangeEnd))) continue;
    const from = firstRevision(request, told);
    if (from !== null) stretches.push({ from, to: completeUpTo(told) });
  }
  return stretches.sort((left, right) => left.from - right.from);
}

/** The highest revision that any client observed. */
function lastRevision(calls: readonly ClientCall[], watches: readonly ClientWatch[]): Revision {
  let last: Revision = 1;
  for (const { response } of calls) {
    if (response?.ok === true) last = Math.max(last, response.header.revision);
  }
  for (const { told } of watches) {
    for (const { told: response } of told) {
      last = Math.max(last, response.revision);
      for (const { kv } of response.events) last = Math.max(last, kv.modRevision);
    }
  }
  return last;
}

/** The first revision that a watch covers; null if it was not created. */
export function firstRevision(
  request: ClientWatch["request"],
  told: ClientWatch["told"],
): Revision | null {
  if ((request.startRevision ?? 0) > 0) return request.startRevision ?? null;
  const created = told.find(({ told: response }) => response.created);
  return created === undefined ? null : created.told.revision + 1;
}

/**
 * The revision up to which a watch has sent all changes, according to its last events or progress
 * notification.
 */
function completeUpTo(told: ClientWatch["told"]): Revision {
  let upTo: Revision = 0;
  for (const { told: response } of told) {
    for (const { kv } of response.events) upTo = Math.max(upTo, kv.modRevision);
    if (isProgress(response)) upTo = Math.max(upTo, response.revision);
  }
  return upTo;
}

/** Whether a response is a progress notification. */
export function isProgress(told: ClientWatch["told"][number]["told"]): boolean {
  return !told.created && !told.canceled && told.events.length === 0;
}
