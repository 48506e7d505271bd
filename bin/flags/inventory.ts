import { type Command, InvalidArgumentError, Option } from "commander";
import {
  INVENTORY_FORMATS,
  type InventoryFormat,
  type InventoryOptions,
} from "../../adapters/inventory/index.js";
import { parseScenario } from "../../sim/scenario/index.js";

/** Values of the options that {@link readingOptions} adds. */
export interface ReadingFlags {
  readonly as?: InventoryFormat;
  readonly columns?: Readonly<Record<string, string>>;
}

/** Adds the options that say how to read a file of hosts. */
export function readingOptions(command: Command): Command {
  return command
    .addOption(
      new Option("--as <format>", "format of the inventory (default: detected)").choices(
        Object.keys(INVENTORY_FORMATS),
      ),
    )
    .option("--columns <names>", "names of columns, such as name=box,zone=room", columnNames);
}

export function readingOf(file: string, { as, columns }: ReadingFlags): InventoryOptions {
  return { file, as, columns, scenario: (text, path) => parseScenario(text, { file: path }) };
}

function columnNames(
  text: string,
  before: ReadingFlags["columns"] = {},
): Readonly<Record<string, string>> {
  const names = new Map(Object.entries(before));
  for (const pair of text.split(",")) {
    const [field, name, ...more] = pair.split("=");
    if (!field || !name || more.length > 0) {
      throw new InvalidArgumentError("expected FIELD=COLUMN, such as cpu=cores.");
    }
    const ignored = field === "ignore" ? names.get(field) : undefined;
    names.set(field, ignored === undefined ? name : `${ignored},${name}`);
  }
  return Object.fromEntries(names);
}
