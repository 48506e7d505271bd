import { Option } from "commander";
import { stringify } from "yaml";

/** The flags with which a command prints data instead of text. `--format` implies `--json`. */
export interface DataFlags {
  readonly json?: true;
  readonly format?: "json" | "yaml";
}

/** `--format`, beside a command's own `--json`. */
export function formatOption(): Option {
  return new Option("--format <format>", "print data in this format")
    .choices(["json", "yaml"])
    .implies({ json: true });
}

/** A value as the flags ask for it. */
export function dataText(value: unknown, { format }: DataFlags): string {
  if (format !== "yaml") return JSON.stringify(value, null, 2);
  // YAML has no word for what JSON leaves out.
  return stringify(JSON.parse(JSON.stringify(value))).trimEnd();
}

/** Prints a value as the flags ask for it. */
export function printData(value: unknown, flags: DataFlags): void {
  process.stdout.write(`${dataText(value, flags)}\n`);
}
