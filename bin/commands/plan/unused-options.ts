import type { Command } from "commander";
import { refuseIn } from "../../terminal/refuse.js";

/** Options that change nothing in some plans. */
interface UnusedOptions {
  /** Such as `--pod-start`. */
  readonly flags: readonly string[];
  readonly isUnused: boolean;
  /** Why they would change nothing, as a clause. */
  readonly because: string;
}

/** Ends the program if the user has typed an option that this plan doesn't use, because its answer would seem to respect it. */
export function refuseUnused(command: Command, rows: readonly UnusedOptions[]): void {
  const typed = command.options
    .filter((option) => command.getOptionValueSource(option.attributeName()) === "cli")
    .map(({ long }) => long);
  for (const { because, flags, isUnused } of rows) {
    const flag = flags.find((each) => typed.includes(each));
    if (flag !== undefined && isUnused) refuseUnusedFlag(flag, because);
  }
}

export function refuseUnusedFlag(flag: string, because: string): never {
  const found = `an option that changes nothing, because ${because}`;
  return refuseIn(flag, found, "only options that this plan uses", "Leave it out.");
}
