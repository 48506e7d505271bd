import { Command, Option } from "commander";
import { PACKINGS } from "../../../core/capacity/index.js";
import { wholeNumber } from "../../flags/scenario.js";
import { declareOutputs } from "../../output/index.js";
import { formatOption } from "../../terminal/data.js";
import { readArchives } from "./archives.js";
import { type CapacityFlags, manifestPath, planCapacity } from "./capacity-answer.js";
import { type InventoryFlags, inventoryOptions, openInventory, originRows } from "./inventory.js";

/** `orrery plan capacity INVENTORY`. */
export function capacityCommand(): Command {
  const command = new Command("capacity")
    .summary("say what else fits, and what happens if hosts are lost")
    .description(
      "say how many more pods fit on the hosts, what limits them, and which pods have no place after a host, rack or zone is lost",
    );
  inventoryOptions(command)
    .option(
      "--fit <pod>",
      "how many more fit: a size such as cpu=2,memory=4Gi, or a manifest such as pod.yaml",
    )
    .option("--lose <domains>", "lose any one of these: host, rack, zone, separated by commas")
    .option("--down <n>", "hosts that are updated at the same time", wholeNumber(0, 1_000_000))
    .addOption(
      new Option(
        "--packing <name>",
        "where pods of lost hosts and pods without a host go; in Kubernetes its scheduler decides instead",
      )
        .choices(Object.keys(PACKINGS))
        .default("best-fit"),
    )
    .option("--json", "print the answer as JSON")
    .addOption(formatOption())
    .option("--html <file>", "also write a page with pictures, which needs no network")
    .addHelpText(
      "after",
      `
Examples:
  kubectl get nodes,pods,pdb,pv,pvc -A -o json > cluster.json
  orrery plan capacity cluster.json --fit cpu=2,memory=4Gi --lose host,rack,zone --down 2
  orrery plan capacity --context prod --fit deployment.yaml`,
    )
    .action(async (paths: string[], flags: CapacityFlags & InventoryFlags) => {
      const inventory = openInventory(
        paths,
        { ...flags, archives: await readArchives(paths), unneeded: ["group", "version"] },
        manifestPath(flags.fit),
      );
      console.log(planCapacity(inventory, flags, originRows(paths, flags)));
    });
  return declareOutputs(command, { html: "page" });
}
