import type { Command } from "commander";
import { readPrices, wholeFile } from "../../../adapters/inventory/index.js";
import { capacityProperties } from "../../../check/plan/index.js";
import { parseSelector } from "../../../core/models/kubernetes/index.js";
import {
  type CapacityQuestion,
  findNodes,
  hostsMatching,
  type Inventory,
  type Manifest,
  type PriceList,
  poolName,
  unpricedTypes,
  unsizedPods,
  withFixedPools,
} from "../../../core/operate/capacity/index.js";
import { groupBy } from "../../../core/text/words/index.js";
import { namesText } from "../../../core/view/index.js";
import { foundText, nodeSizeText } from "../../../viz/plan/index.js";
import { keepInput } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { accept, orRefuse, refuseIn } from "../../terminal/refuse.js";
import {
  type Answer,
  answerOf,
  type CapacityFlags,
  type Origin,
  readQuestion,
} from "./capacity-answer.js";
import { refuseFlag, withoutCredential } from "./inventory.js";

/**
 * Answers `orrery plan capacity --find nodes`. Ends the program if an option or the prices are invalid.
 *
 * @param typed - see `typedWords`
 */
export function planNodes(
  whole: Inventory & { readonly manifest?: Manifest },
  given: CapacityFlags,
  typed: readonly string[],
  origin: Origin,
): Answer {
  const inventory = withFixedPools(whole);
  const flags = withSearchDefaults(given);
  const { down = 0, lose } = flags;
  const asked = accept(readQuestion(inventory, flags));
  refuseUnsearchable("--find nodes", inventory, asked);
  const prices = flags.prices === undefined ? null : openPrices(flags.prices, inventory);
  const { forecast, found, question } = findNodes(
    inventory,
    asked,
    (each) => capacityProperties(each, inventory),
    prices?.prices ?? null,
  );
  const canGrow = whole.kubernetes?.pools?.length !== inventory.kubernetes?.pools?.length;
  const command = commandLine(
    ...["plan", "capacity", ...typed, "--lose", lose],
    ...(down > 0 ? ["--down", String(down)] : []),
    ...(canGrow ? ["--fixed-pools"] : []),
    ...changeWords(inventory, question),
  );
  const told = { ...found, command };
  return answerOf(inventory, { ...forecast, found: told }, flags, origin, () =>
    foundText(forecast, told, prices),
  );
}

/** A search loses one host and drains one at a time, unless the flags say otherwise. */
export function withSearchDefaults(
  given: CapacityFlags,
): CapacityFlags & { readonly lose: string } {
  const { down = 1, lose = "host", ...others } = given;
  return { ...others, lose, ...(down > 0 && { down }) };
}

/** Without pods, or with only some of them, fewer nodes would always seem enough. */
export function refuseUnsearchable(
  flag: string,
  inventory: Inventory,
  { fit, manifest }: CapacityQuestion,
): void {
  const { doubts = [], hosts, pods } = inventory;
  if (hosts.every(({ capacity }) => capacity === null)) {
    refuseFlag(
      `${flag} for hosts of unknown size`,
      "the CPU and memory of the hosts",
      "Add the columns cpu and memory, or read a dump of Kubernetes.",
    );
  }
  const missing = doubts.find(({ about }) => about === "pods");
  if (missing !== undefined) {
    refuseFlag(
      `${flag}, although ${missing.reason}`,
      "all pods that the nodes must carry",
      "Read the whole cluster.",
    );
  }
  const unsized = unsizedPods(inventory);
  if (unsized !== null) {
    refuseFlag(
      `${flag}, although ${unsized}`,
      "the sizes of the pods",
      "Give them requests, or add pods.metrics.k8s.io to the dump.",
    );
  }
  if (pods.length === 0 && fit === null && manifest === undefined) {
    refuseFlag(
      `${flag} without pods`,
      "the pods that the nodes must carry",
      "Add them to the dump, or give them with --workload.",
    );
  }
}

export function openPrices(path: string, inventory: Inventory): PriceList {
  const { content, file } = orRefuse(() => wholeFile(path));
  keepInput(path);
  const list = accept(readPrices(content, file));
  const unpriced = unpricedTypes(inventory, list.prices);
  if (unpriced.length === 0) return list;
  const names = unpriced.map(
    ({ name, size }) => name ?? `hosts of ${nodeSizeText(size, inventory.resources)}`,
  );
  const advice = unpriced.some(({ name }) => name === null)
    ? "Add a row for each. A host without the label node.kubernetes.io/instance-type gets the row with its cpu and memory."
    : "Add a row for each.";
  return refuseIn(
    file,
    `no price for ${namesText(names, 10)}`,
    "a price for each type of the cluster",
    advice,
  );
}

/** The options that the printed command states itself, or that only say how to search and to print. */
const NOT_REPEATED = [
  "--find",
  "--prices",
  "--lose",
  "--down",
  "--fixed-pools",
  "--json",
  "--format",
  "--html",
];

/** The inventory and the options that were typed after `capacity`, as far as the printed command needs them, without a login. */
export function typedWords(command: Command): string[] {
  const words = (command.parent?.args.slice(1) ?? []).map(withoutCredential);
  const kept: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const word = words[i] as string;
    const option = command.options.find(({ long }) => long === word.split("=")[0]);
    const value = option?.required && !word.includes("=") ? [words[++i] ?? ""] : [];
    if (word !== "--" && !NOT_REPEATED.includes(option?.long ?? "")) kept.push(word, ...value);
  }
  return kept;
}

/** The `--without` and `--add` of a question. A pool that goes altogether is named in place of its hosts. */
function changeWords(inventory: Inventory, { add = [], without = [] }: CapacityQuestion): string[] {
  const namesOf = (hosts: readonly number[]): string =>
    hosts.map((host) => inventory.hosts[host]?.name).join(",");
  const removed = [...groupBy(without, (host) => poolName(inventory, host) ?? "")].map(
    ([pool, hosts]) => {
      const selector = pool === "" || hosts.length < 2 ? null : parseSelector(`pool=${pool}`);
      const isWhole =
        selector !== null && hostsMatching(inventory, selector).join() === hosts.join();
      return isWhole ? `pool=${pool}` : namesOf(hosts);
    },
  );
  const added = add.map(({ count, like = [], size }) => {
    const amounts = nodeSizeText(size, inventory.resources);
    return `${count}${amounts && `:${amounts}`}@${namesOf(like)}`;
  });
  return [
    ...removed.flatMap((hosts) => ["--without", hosts]),
    ...added.flatMap((hosts) => ["--add", hosts]),
  ];
}
