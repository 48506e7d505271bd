import { readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import {
  CONTROL_FOLDER,
  CONTROL_SOCKET,
  controlHelp,
  sendControl,
} from "../../../adapters/serve/cluster/index.js";
import { printableLines } from "../../../adapters/terminal/index.js";
import { EXIT } from "../../terminal/exit.js";
import { requestLog } from "../serve/save-log.js";

/** `orrery ctl COMMAND`: injects faults into a cluster that `orrery serve` runs, and controls it. */
export function ctlCommand(): Command {
  return new Command("ctl")
    .description("inject faults into a cluster run by orrery serve, or change its speed")
    .argument("<command...>", 'the command and its arguments; "orrery ctl help" lists them')
    .option("--socket <path>", "control socket printed by orrery serve (default: $ORRERY_CONTROL)")
    .passThroughOptions()
    .allowUnknownOption()
    .addHelpText(
      "after",
      `
Examples:
  orrery ctl help
  orrery ctl status
  orrery ctl partition core-1 --for 30s
  orrery ctl partition core-1,core-2 '|' core-3
  orrery ctl heal
  orrery ctl crash core-2 && orrery ctl start core-2`,
    )
    .action(ctl);
}

async function ctl(words: readonly string[], flags: { readonly socket?: string }): Promise<void> {
  if (words[0] === "help") {
    console.log(controlHelp());
    return;
  }
  if (words.some((word) => word.startsWith("--socket"))) {
    console.error("--socket must precede the command: orrery ctl --socket PATH status");
    process.exitCode = EXIT.badInput;
    return;
  }
  const path = flags.socket ?? (process.env.ORRERY_CONTROL || (await onlySocket()));
  try {
    const { ok, text } = await (words[0] === "log"
      ? requestLog(path, words.slice(1))
      : sendControl(path, words));
    if (!ok) console.error(printableLines(text));
    else if (text !== "") console.log(printableLines(text));
    process.exitCode = ok ? EXIT.done : EXIT.badInput;
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    console.error(printableLines(`${path}: ${why}`));
    console.error("Is orrery serve running? It prints the control socket to use with --socket.");
    process.exitCode = EXIT.badInput;
  }
}

/** The control socket of the only running cluster. Sockets left by killed runs don't answer. */
async function onlySocket(): Promise<string> {
  const found: string[] = [];
  for (const name of readdirSync(tmpdir())) {
    if (!name.startsWith(CONTROL_FOLDER)) continue;
    const path = join(tmpdir(), name, CONTROL_SOCKET);
    const answer = await sendControl(path, ["help"]).catch(() => null);
    if (answer !== null) found.push(path);
  }
  const [only] = found;
  if (found.length === 1 && only !== undefined) return only;
  if (found.length === 0) {
    console.error("no running cluster found; start one with orrery serve, or use --socket PATH");
  } else {
    console.error(
      `several clusters are running; choose one with --socket:\n  ${found.join("\n  ")}`,
    );
  }
  process.exit(EXIT.badInput);
}
