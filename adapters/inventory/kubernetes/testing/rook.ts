import { type Item, pods } from "./objects.js";

/** Daemons of Ceph on the nodes with these numbers, whose condition `Ready` has had this status since that time. */
export function cephPods(
  daemon: "osd" | "mon",
  on: readonly number[],
  status = "True",
  lastTransitionTime = "2027-01-10T09:00:00Z",
): Item[] {
  const conditions = [{ type: "Ready", status, lastTransitionTime }];
  return pods(`rook-ceph-${daemon}`, on, { namespace: "rook" }).map((pod) => ({
    ...pod,
    status: { phase: "Running", conditions },
  }));
}

/** A cluster that Rook has checked just before the heartbeat of `nodes`. @param checks - the failing ones, separated by spaces. One such as `noout,noup` names flags */
export function cephCluster(checks: string, more = {}): Item {
  const names = checks.split(" ").filter(Boolean);
  const checkOf = (name: string) =>
    name.startsWith("no")
      ? ["OSDMAP_FLAGS", { message: `${name} flag(s) set` }]
      : [name, { message: "a summary" }];
  const ceph = {
    health: names.length === 0 ? "HEALTH_OK" : "HEALTH_WARN",
    details: Object.fromEntries(names.map(checkOf)),
    lastChecked: "2027-01-11T08:59:30Z",
    ...more,
  };
  return {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephCluster",
    metadata: { namespace: "rook", name: "ceph" },
    status: { ceph },
  };
}
