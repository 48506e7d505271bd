import type { Command } from "commander";
import { printable } from "../../core/view/index.js";

/** Parses a repeatable option whose values may contain commas. */
export const append = (value: string, before: readonly string[] = []): string[] => [
  ...before,
  value,
];

/** Only a warning, because most commands let a later option replace an earlier one. */
export function warnReplaced(name: string, earlier: string, later: string): void {
  if (earlier === later) return;
  console.error(
    printable(`warning: --${name} takes one value, so '${later}' replaces '${earlier}'`),
  );
}

/** Warns if one of these options is repeated. They choose what is tested, so no value may be dropped silently. */
export function warnIfRepeated(command: Command, names: readonly string[]): void {
  for (const name of names) {
    let earlier: string | undefined;
    command.on(`option:${name}`, (value: string) => {
      warnReplaced(name, earlier ?? value, value);
      earlier = value;
    });
  }
}
