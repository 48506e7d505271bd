import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { copyData } from "../../../adapters/update-service/index.js";
import { counted } from "../../../core/text/words/index.js";
import { printable } from "../../../core/view/index.js";
import { guarded } from "../../flags/live.js";
import { expectService, readStorage, withData } from "./storage.js";

const HELP = `
The target must be empty. Payloads are not copied.

Examples:
  orrery update-service copy ./updates postgres://orrery@db/updates
  orrery update-service copy postgres://orrery@db/updates ./today --backup`;

/** `orrery update-service copy` */
export function copyCommand(): Command {
  return new Command("copy")
    .description("copy log, snapshots and tokens between folders and databases")
    .argument("<from>", "folder or postgres:// URL of a service that is stopped")
    .argument("<to>", "folder or postgres:// URL")
    .option(
      "--backup",
      "copy while the service runs. A service that starts from the copy pauses its rollouts",
    )
    .addHelpText("after", HELP)
    .action((from: string, to: string, flags: { backup?: true }) =>
      guarded(() => withData("copy", () => copy(from, to, flags.backup === true))),
    );
}

async function copy(from: string, to: string, isBackup: boolean): Promise<number> {
  const [source, target] = [readStorage("<from>", from), readStorage("<to>", to)];
  const warn = (text: string): void => console.error(printable(text));
  try {
    await expectService("<from>", source);
    const copied = await copyData(source, target, { isBackup, warn });
    const what = `${counted(copied.files, "file")} and ${counted(copied.tokens, "token")}`;
    const next = copied.isBackup
      ? "A service on this backup starts with its rollouts paused."
      : `Start the service there, and never again on ${source.name}.`;
    console.log(printable(`Copied ${what} to ${target.name}. ${next}`));
    const payloads = join(source.name, "payloads");
    if (!source.isShared && existsSync(payloads) && readdirSync(payloads).length > 0)
      warn(
        `The files in ${payloads} are not copied. Give the service that folder, or a copy, with --payloads.`,
      );
    return 0;
  } finally {
    await Promise.all([source.close(), target.close()]);
  }
}
