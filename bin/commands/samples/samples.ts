import { cpSync, existsSync } from "node:fs";
import { extname, join } from "node:path";
import { Command } from "commander";
import { SAMPLES, samplePath } from "../../input/samples.js";
import { commandLine } from "../../terminal/invocation.js";

/** One for each job. */
const TRIES = [
  "check --procfile sample:server --ports 5000 --write 'PUT /{key} {value}' --read 'GET /{key}'",
  "explain sample:outage",
  "plan drain sample:cluster",
  "plan rollout sample:hosts --to 2.0.0 --policy sample:policy",
  "rollout --hosts sample:hosts --to 2.0.0",
  "check --program sample:program --properties sample:properties",
];

/** `orrery samples [FOLDER]`. */
export function samplesCommand(): Command {
  return new Command("samples")
    .description(
      "list the inputs that every command takes as sample:NAME, or copy them to edit them",
    )
    .argument("[folder]", "copy them into this folder; files that exist are kept")
    .addHelpText("after", "\nExamples:\n  orrery samples\n  orrery samples mine")
    .action((folder: string | undefined, _, command: Command) =>
      folder === undefined ? list() : copy(folder, command),
    );
}

function list(): void {
  for (const [name, { about }] of SAMPLES) console.log(`sample:${name.padEnd(15)}${about}`);
  console.log(
    `\nTry:\n${TRIES.map((line) => `  ${commandLine(...(line.match(/(?<= ')[^']+|[^' ]+/g) ?? []))}`).join("\n")}`,
  );
}

function copy(folder: string, command: Command): void {
  for (const [name, { path }] of SAMPLES) {
    const target = join(folder, name + extname(path));
    const isKept = existsSync(target);
    try {
      if (!isKept) cpSync(samplePath(name) ?? path, target, { recursive: true });
    } catch (error) {
      command.error(
        `error: cannot write ${target} (${Object(error).code}). Choose another folder.`,
      );
    }
    console.log(`${isKept ? "kept" : "wrote"} ${target}`);
  }
}
