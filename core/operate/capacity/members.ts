import { membersDown } from "../../models/kubernetes/index.js";
import type { Inventory } from "./inventory.js";

/** The numbers of the hosts whose members of etcd count for its quorum. */
export function membersUp({ hosts, kubernetes }: Inventory): number[] {
  const down = kubernetes === undefined ? [] : membersDown(kubernetes);
  return hosts.flatMap(({ isDown, isMember }, i) =>
    isMember && !isDown && !down.includes(i) ? i : [],
  );
}
