import type { HostState } from "../../../core/host/index.js";
import { type Mvcc, rangeAt, type V2Store } from "../../../core/models/etcd/index.js";
import type { StoredKey } from "../../../core/view/index.js";

interface Stores {
  readonly v2: V2Store;
  readonly mvcc: Mvcc;
}

/** The keys of etcd's stores, as the member has them that has applied most. */
export class StoredKeys {
  readonly #hosts: readonly HostState[];
  #read: {
    readonly store: V2Store;
    readonly index: number;
    readonly keys: Map<string, string>;
  } | null = null;
  #mvcc: Mvcc | null = null;

  constructor(hosts: readonly HostState[]) {
    this.#hosts = hosts;
  }

  /** Number of changes so far; 0 if no member runs. */
  get changes(): number {
    const stores = this.#stores();
    return stores === null ? 0 : stores.v2.index + stores.mvcc.revision;
  }

  /** The keys of v3 with a prefix. If no member runs, or only one that lags, they are those that were seen last. */
  under(prefix: string): StoredKey[] {
    const mvcc = this.#stores()?.mvcc;
    if (mvcc !== undefined && mvcc.revision >= (this.#mvcc?.revision ?? 0)) this.#mvcc = mvcc;
    if (this.#mvcc === null) return [];
    const first = Buffer.from(prefix).toString("latin1");
    // No byte of UTF-8 is 255, so the last one has a successor.
    const end =
      first === ""
        ? "\0"
        : first.slice(0, -1) + String.fromCharCode(first.charCodeAt(first.length - 1) + 1);
    return rangeAt(this.#mvcc, first, end, this.#mvcc.revision).kvs.map((kv) => ({
      key: decoded(kv.key),
      value: decoded(kv.value),
      created: kv.createRevision,
      modified: kv.modRevision,
      version: kv.version,
      lease: kv.lease === "" || kv.lease === "0" ? null : kv.lease,
    }));
  }

  read(): ReadonlyMap<string, string> {
    const store = this.#stores()?.v2 ?? null;
    if (store === null) return new Map();
    if (this.#read?.store === store && this.#read.index === store.index) return this.#read.keys;
    const keys = new Map<string, string>();
    collect(store.root, keys);
    this.#read = { store, index: store.index, keys };
    return keys;
  }

  #stores(): Stores | null {
    let best: Stores | null = null;
    let applied = -1;
    for (const { etcd, member } of this.#hosts) {
      const stores = etcd?.serving === true ? member?.run?.stores : undefined;
      if (stores === undefined || stores.applied.index <= applied) continue;
      best = stores;
      applied = stores.applied.index;
    }
    return best;
  }
}

function collect({ shown, children }: V2Store["root"], keys: Map<string, string>): void {
  if (shown.dir !== true) keys.set(shown.key, shown.value ?? "");
  for (const child of children?.values() ?? []) collect(child, keys);
}

/** The model keeps bytes as characters from 0 to 255. */
function decoded(bytes: string): string {
  return /[\x80-\xff]/.test(bytes) ? Buffer.from(bytes, "latin1").toString() : bytes;
}
