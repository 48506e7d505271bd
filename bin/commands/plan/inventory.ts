import { type Command, InvalidArgumentError, Option } from "commander";
import {
  INVENTORY_FORMATS,
  type InventoryFormat,
  inventoryBytesMax,
  readInventory,
} from "../../../adapters/inventory/index.js";
import type { Inventory } from "../../../core/capacity/index.js";
import { parseScenario, unreadable } from "../../../sim/scenario/index.js";
import { FileTooLarge, readInput } from "../input-file.js";
import { accept, refuse } from "../shared.js";

/** Values of the options that {@link inventoryOptions} adds. */
export interface InventoryFlags {
  readonly as?: InventoryFormat;
  readonly columns?: Readonly<Record<string, string>>;
  readonly workload?: string;
}

/** Adds the argument and the options for an inventory. */
export function inventoryOptions(command: Command): Command {
  return command
    .argument("<inventory>", "file with the hosts, or - for standard input: see docs/planning.md")
    .addOption(
      new Option("--as <format>", "format of the inventory (default: recognised)").choices(
        Object.keys(INVENTORY_FORMATS),
      ),
    )
    .option("--columns <names>", "names of columns, such as cpu=cores,zone=room", columnNames)
    .option("--workload <file>", "table of the pods, if the inventory has none");
}

/** Reads an inventory. Ends the program if it is invalid. */
export function openInventory(path: string, flags: InventoryFlags): Inventory {
  const { as, columns, workload } = flags;
  return accept(
    readInventory(bytesOf(path), {
      file: path === "-" ? "standard input" : path,
      as,
      columns,
      workload: workload === undefined ? undefined : { file: workload, content: bytesOf(workload) },
      scenario: (text, file) => parseScenario(text, { file }),
    }),
  );
}

/** Reads a file, or standard input for `-`. */
function bytesOf(path: string): Uint8Array {
  try {
    return readInput(path === "-" ? 0 : path, inventoryBytesMax);
  } catch (error) {
    if (error instanceof FileTooLarge) {
      const { found, expected } = error;
      const position = { file: path === "-" ? "standard input" : path, line: 1, column: 1 };
      const advice = "Read a part of the cluster, or save YAML as JSON: -o json.";
      refuse([{ code: "E_FILE_TOO_LARGE", severity: "error", position, found, expected, advice }]);
    }
    return refuse([unreadable(path, error, "a readable file with hosts")]);
  }
}

function columnNames(text: string): Readonly<Record<string, string>> {
  const pairs = text.split(",").map((pair) => pair.split("="));
  if (pairs.some((pair) => pair.length !== 2 || pair.includes(""))) {
    throw new InvalidArgumentError("expected FIELD=COLUMN, such as cpu=cores.");
  }
  return Object.fromEntries(pairs) as Readonly<Record<string, string>>;
}
