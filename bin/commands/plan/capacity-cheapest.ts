import { capacityProperties } from "../../../check/plan/index.js";
import type { JudgedProperty } from "../../../core/kernel/index.js";
import {
  type CapacityForecast,
  type CapacityQuestion,
  findNodes,
  type Inventory,
  withFixedPools,
} from "../../../core/operate/capacity/index.js";
import { changedPoolsText, mayNodesHelp } from "../../../viz/plan/index.js";
import { commandLine } from "../../terminal/invocation.js";

type Row = readonly [label: string, text: string];

/** Up to this size, the search takes a few seconds. It counts work and not time, so that each machine gives the same answer. */
const SEARCHED = { hosts: 20, pods: 200 } as const;

/**
 * The last rows of a failed answer to `--lose`: the cheapest nodes under which it passes, or the command that finds them.
 *
 * @param typed - see `typedWords`
 */
export function cheapestRows(
  inventory: Inventory,
  question: CapacityQuestion,
  forecast: CapacityForecast,
  properties: readonly JudgedProperty[],
  typed: readonly string[],
): Row[] {
  const broken = properties.filter(({ isAccepted, state }) => state === "broken" && !isAccepted);
  if (broken.length === 0 || question.lose.length === 0) return [];
  const names = [...new Set(broken.map(({ name }) => name))];
  if (!mayNodesHelp(forecast, broken)) return [noHelpRow(names)];
  const isPartial = inventory.doubts?.some(({ about }) => about === "pods");
  if (isPartial)
    return [["cheapest", "read the whole cluster, and then --find nodes finds the nodes to buy"]];
  if (forecast.resize !== undefined)
    return [["cheapest", "to find the nodes to buy, replace --without and --add by --find nodes"]];
  const command = commandLine(
    ...["plan", "capacity", ...typed, "--find", "nodes", "--lose", question.lose.join()],
    ...["--down", String(question.down ?? 0)],
  );
  const { hosts, pods } = inventory;
  if (hosts.length > SEARCHED.hosts || pods.length > SEARCHED.pods)
    return [
      ["cheapest", "this command finds the nodes to buy:"],
      ["cheapest", command],
    ];
  const fixed = withFixedPools(inventory);
  const { found } = findNodes(fixed, question, (each) => capacityProperties(each, fixed), null);
  const left = [...new Set(found.unmended)].filter(
    (name) => !properties.some((each) => each.name === name && each.isAccepted),
  );
  const isLarger = found.cost.after > found.cost.before;
  // A search that mends nothing would only offer to save nodes.
  if (names.every((name) => left.includes(name)) && !isLarger) return [noHelpRow(left)];
  const rows = changedPoolsText(found, forecast).map((text): Row => ["cheapest", text]);
  if (fixed.kubernetes?.pools?.length !== inventory.kubernetes?.pools?.length)
    rows.push(["cheapest", "these nodes need no help from an autoscaler"]);
  if (left.length === 0) return rows;
  const rest = `nodes alone don't mend ${left.join(" and ")}: ${waysOut(left)}`;
  return [...rows, ["cheapest", rest]];
}

const waysOut = (names: readonly string[]): string =>
  `change what is named above, or --accept ${names.join()}`;

const noHelpRow = (names: readonly string[]): Row => [
  "cheapest",
  `more room doesn't help: ${waysOut(names)}`,
];
