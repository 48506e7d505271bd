import { Command, type HelpContext } from "commander";

/** Answers `-h` with one screen, and `--help` with everything. */
export class CommandWithShortHelp extends Command {
  readonly #shortHelp: string;

  /** @param shortHelp - at most 40 lines of 80 columns */
  constructor(name: string, shortHelp: string) {
    super(name);
    this.#shortHelp = shortHelp;
  }

  override outputHelp(context?: HelpContext | ((text: string) => string)): void {
    const { writeErr, writeOut } = this.configureOutput();
    // Commander prints the help as an error if a command is missing.
    if (typeof context === "object" && context.error) writeErr?.(this.#shortHelp);
    else if (this.args.includes("-h")) writeOut?.(this.#shortHelp);
    else super.outputHelp(context as HelpContext | undefined);
  }
}
