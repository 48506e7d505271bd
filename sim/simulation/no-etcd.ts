/** Ends the message for a program or a property that uses etcd in a scenario that is `withoutEtcd`. */
export const NO_ETCD = "this run has no etcd; remove --no-etcd, `etcd: false` or `without_etcd`";
