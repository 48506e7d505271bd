import type { Scenario } from "../scenario/index.js";

/** Ends the message for a program or a property that uses etcd although `lacksEtcd`. */
export const NO_ETCD =
  "this run has no etcd; remove --no-etcd or `etcd: false`, or give the scenario a member";

/** Whether a scenario runs programs without etcd. */
export function lacksEtcd({ programs, hosts }: Scenario): boolean {
  return programs !== undefined && !hosts.some(({ member }) => member);
}
