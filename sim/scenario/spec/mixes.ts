import { type Mix, NO_REQUESTS } from "../../../core/clients/workload/index.js";

/** Named mixes of requests. `etcd` is the default. */
export const MIXES = {
  /** After `EtcdPutDeleteLease` of etcd's robustness tests (tests/robustness/traffic/etcd.go). */
  etcd: {
    get: 15,
    list: 4,
    "stale-get": 10,
    "stale-list": 3,
    "past-get": 5,
    put: 25,
    delete: 5,
    txn: 10,
    update: 10,
    create: 3,
    "lease-put": 6,
    revoke: 3,
    compact: 1,
  },
  /** After `Kubernetes` (traffic/kubernetes.go): list objects, then update them if they are unchanged. */
  kubernetes: { list: 20, "stale-list": 5, get: 5, update: 60, create: 5, remove: 5 },
} as const satisfies Record<string, Partial<Mix>>;

/** The requests of a client without the key `mix`. */
export const USUAL_MIX: Mix = { ...NO_REQUESTS, ...MIXES.etcd };
