/** Number of successful and failed requests. */
export interface V2Count {
  success: number;
  fail: number;
}

/** The kinds of requests that are counted. */
export type V2Counted =
  "get" | "set" | "create" | "update" | "delete" | "compareAndSwap" | "compareAndDelete";

/**
 * Statistics of `/v2/stats/store`, except for the watchers. Each member counts the requests it has answered
 * or applied, and snapshots include the counts. etcd also counts its own reads and writes of members.
 */
export interface V2Stats {
  counts: Record<V2Counted, V2Count>;
  expired: number;
}

export function createV2Stats(): V2Stats {
  const none = (): V2Count => ({ success: 0, fail: 0 });
  return {
    counts: {
      get: none(),
      set: none(),
      create: none(),
      update: none(),
      delete: none(),
      compareAndSwap: none(),
      compareAndDelete: none(),
    },
    expired: 0,
  };
}

/** An immutable copy. */
export function copyOfV2Stats({ counts, expired }: V2Stats): V2Stats {
  const copy = createV2Stats();
  for (const [name, count] of Object.entries(counts)) {
    Object.assign(copy.counts, { [name]: { ...count } });
  }
  return { ...copy, expired };
}
