/**
 * The durable values of a host's daemons, one for each program. A `store` replaces a file and syncs it, on the disk that etcd uses
 * too. It is atomic, and stores reach the disk in their order.
 */
import type { HostStep } from "./context.js";
import type { HostState, PendingStore } from "./state.js";

/** etcd's member numbers its syncs from 1, so those of stores are negative. */
export const isOfStore = (token: number): boolean => token < 0;

/** The number of stores whose syncs are under way. */
export const pendingStores = ({ stores }: HostState): number => stores?.pending.length ?? 0;

/** A copy of the value that a new process of the program finds. */
export function storedValue({ stores }: HostState, program: string): unknown {
  const json = stores?.durable.get(program);
  return json === undefined ? undefined : JSON.parse(json);
}

export function beginStore(
  { host, out }: HostStep,
  program: string,
  pid: number,
  value: unknown,
): void {
  host.stores ??= { durable: new Map(), pending: [], lastToken: 0 };
  const [token, json] = [--host.stores.lastToken, JSON.stringify(value)];
  host.stores.pending.push({ token, program, pid, json });
  out.effects.push({ kind: "fsync", token, bytes: json.length });
}

/** Makes the store of a finished sync durable, and returns it. Undefined if its process has ended since. */
export function finishStore({ stores }: HostState, token: number): PendingStore | undefined {
  if (stores?.pending[0]?.token !== token) return undefined;
  const [store] = stores.pending.splice(0, 1);
  if (store !== undefined) stores.durable.set(store.program, store.json);
  return store;
}

/** Ends stores that nobody waits for any more. The first `surviving` of them have reached the disk, and the others are lost. */
export function abandonStores(
  { host, out }: HostStep,
  abandoned: readonly PendingStore[],
  surviving: number,
): void {
  const { stores } = host;
  if (stores === undefined || abandoned.length === 0) return;
  const tokens = new Set(abandoned.map(({ token }) => token));
  for (const { program, json } of abandoned.slice(0, surviving)) stores.durable.set(program, json);
  const lastLost = new Map(abandoned.slice(surviving).map(({ program, json }) => [program, json]));
  for (const [program, value] of lastLost)
    out.facts.push({ kind: "host.daemon-lost-store", program, value });
  stores.pending = stores.pending.filter(({ token }) => !tokens.has(token));
}
