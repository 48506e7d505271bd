import { expect, test } from "vitest";
import { importTexts } from "../testing/import-texts.js";

const REFUSED = `error when evicting pods/"cart-0" -n "shop" (will retry after 5s): Cannot evict pod as it would violate the pod's disruption budget.`;
const typed = (command: string): string => `ops@desk-7:~$ ${command}`;
const cordoned = (node: string): string => `node/${node} cordoned`;
const POOL = [typed("kubectl drain -l pool=web"), cordoned("w-1"), cordoned("w-2")];

test.each([
  ["the command", [typed("kubectl drain w-2 --ignore-daemonsets"), REFUSED], ["w-2"]],
  ["options first", [typed("k --context a drain --timeout 5m node/w-2"), REFUSED], ["w-2"]],
  ["OpenShift", [typed("oc adm drain w-2"), REFUSED], ["w-2"]],
  ["a variable", [typed("kubectl drain $NODE"), "node/w-2 already cordoned", REFUSED], ["w-2"]],
  ["no prompt", [cordoned("w-2"), REFUSED], ["w-2"]],
  ["the first of a pool", [...POOL, REFUSED], ["w-1"]],
  ["the second of a pool", [...POOL, "node/w-1 drained", REFUSED], ["w-2"]],
  ["a loop", [cordoned("w-1"), REFUSED, cordoned("w-2"), REFUSED], ["w-1", "w-2"]],
  ["the error", [typed("./patch"), 'error: unable to drain node "w-2" due to error: no'], ["w-2"]],
  ["a drain that ends", [...POOL, "node/w-1 drained", "node/w-2 drained"], []],
])("a blocked drain belongs to the drained node: %s", (_, lines, nodes) => {
  const { records } = importTexts({ "paste.txt": lines.join("\n") });
  const blocked = [...records].filter(({ kind }) => kind.endsWith("drain.blocked"));
  expect(blocked.map(({ host }) => host)).toEqual(nodes);
});
