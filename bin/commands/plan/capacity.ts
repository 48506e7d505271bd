import { Command, Option } from "commander";
import { CAPACITY_PROPERTIES_HELP } from "../../../check/plan/index.js";
import { PACKINGS } from "../../../core/operate/capacity/index.js";
import { wholeNumber } from "../../flags/option-table.js";
import { declareOutputs } from "../../output/index.js";
import { formatOption } from "../../terminal/data.js";
import { conclude } from "../../terminal/exit.js";
import { acceptOption, EXIT_CODES_HELP } from "./accept.js";
import { type CapacityFlags, manifestPath, planCapacity } from "./capacity-answer.js";
import { planNodes, typedWords } from "./capacity-find.js";
import { planGrowth } from "./capacity-growth.js";
import { readHorizon } from "./growth-flags.js";
import {
  fetchInventory,
  type InventoryFlags,
  inventoryOptions,
  openInventory,
  originRows,
} from "./inventory.js";
import { addCapacityLimit, CAPACITY_LIMITS_HELP } from "./limits.js";
import { refuseUnused } from "./unused-options.js";

const repeated = (text: string, before: readonly string[] = []): string[] => [...before, text];

/** `orrery plan capacity INVENTORY`. */
export function capacityCommand(): Command {
  const command = new Command("capacity")
    .summary("say what else fits, and what happens if hosts are lost")
    .description(
      "say how many more pods fit on the hosts, what limits them, and which pods cannot be scheduled if a host, rack or zone fails",
    );
  inventoryOptions(command)
    .option(
      "--fit <pod>",
      "how many more fit: a size such as cpu=2,memory=4Gi, or a manifest such as pod.yaml",
    )
    .option(
      "--lose <domains>",
      "say whether any one host, rack or zone can be lost, and what to buy, change or accept; separated by commas",
    )
    .option("--down <n>", "hosts that are updated at the same time", wholeNumber(0, 1_000_000))
    .option(
      "--without <hosts>",
      "first remove these hosts: names, or a selector such as pool=old",
      repeated,
    )
    .option(
      "--add <hosts>",
      "first add hosts: N[:SIZE][@HOSTS to copy], such as 3:cpu=8,memory=32Gi or 2@zone=a",
      repeated,
    )
    .option("--fixed-pools", "autoscalers add no nodes")
    .addOption(
      new Option(
        "--find <what>",
        "find the cheapest nodes under which the limits hold; implies --fixed-pools, and by default --lose host --down 1",
      )
        .choices(["nodes"])
        .conflicts(["without", "add"]),
    )
    .addOption(
      new Option(
        "--growth <rate>",
        "say when each pool runs out, or with --find what to buy by when: 30%/quarter, POOL=5%/month, or a file with past usage",
      )
        .argParser(repeated)
        .conflicts("fit"),
    )
    .option("--horizon <time>", "with --growth: how far to look ahead (default: 2y)", readHorizon)
    .option(
      "--prices <file>",
      "with --find or --growth: a table of instance types with their prices and sizes (default: count cores, and use the cluster's types)",
    )
    .option("--require <limit>", "what must hold, besides the default properties", addCapacityLimit)
    .addOption(acceptOption())
    .addOption(
      new Option(
        "--packing <name>",
        "where pods of lost hosts and pods without a host go, without Kubernetes",
      )
        .choices(Object.keys(PACKINGS))
        .default("best-fit"),
    )
    .option("--json", "print the answer as JSON")
    .addOption(formatOption())
    .option("--html <file>", "also write a page with pictures, which needs no network")
    .addHelpText(
      "after",
      `${CAPACITY_LIMITS_HELP}
${CAPACITY_PROPERTIES_HELP}

${EXIT_CODES_HELP}

Examples:
  kubectl get nodes,pods,pdb,pv,pvc -A -o json > cluster.json
  orrery plan capacity cluster.json --fit cpu=2,memory=4Gi --lose host,rack,zone --down 2
  orrery plan capacity --context prod --fit deployment.yaml --lose zone --require fit
  orrery plan capacity cluster.json --without pool=old --add 3:cpu=8
  orrery plan capacity cluster.json --find nodes --lose zone --prices prices.csv
  orrery plan capacity cluster.json --growth 30%/quarter --lose host --html growth.html`,
    )
    .action(async (paths: string[], flags: CapacityFlags & InventoryFlags) => {
      const inventory = openInventory(
        paths,
        { ...flags, ...(await fetchInventory(paths, flags)), unneeded: ["group", "version"] },
        manifestPath(flags.fit),
      );
      refuseUnused(command, [
        {
          flags: ["--packing"],
          isUnused: inventory.kubernetes !== undefined,
          because: "the scheduler of Kubernetes places the pods",
        },
        {
          flags: ["--prices"],
          isUnused: flags.find === undefined && flags.growth === undefined,
          because: "only --find nodes and --growth use prices",
        },
        {
          flags: ["--horizon"],
          isUnused: flags.growth === undefined,
          because: "only --growth looks ahead",
        },
      ]);
      const origin = originRows(paths, flags);
      const planToday = flags.find === undefined ? planCapacity : planNodes;
      const { text, verdict } =
        flags.growth === undefined
          ? planToday(inventory, flags, typedWords(command), origin)
          : planGrowth(inventory, flags, origin);
      console.log(text);
      conclude(verdict);
    });
  return declareOutputs(command, { html: "page" });
}
