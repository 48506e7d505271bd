/** What the three kinds of plans share about their verdict on the command line. */
import { Option } from "commander";

/** The value of {@link acceptOption}. */
export interface AcceptFlags {
  readonly accept?: readonly string[];
}

export const acceptOption = (): Option =>
  new Option(
    "--accept <names>",
    "broken or open properties that are still shown, but don't change the exit code",
  ).argParser((text: string, before: readonly string[] = []) => [
    ...before,
    ...text.split(",").map((name) => name.trim()),
  ]);

export const EXIT_CODES_HELP =
  "The exit code is 0 if all properties hold, 1 if one is broken, and otherwise 3 if one is open.";
