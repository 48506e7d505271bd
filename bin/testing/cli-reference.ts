import type { Command } from "commander";
import { wholeProgram } from "../commands/program.js";

/** Columns of the help texts, whatever the terminal. */
const WIDTH = 100;

const HEAD = `<!-- Generated from the --help texts by \`npm run docs:cli\`. Don't edit it. -->

# Command-line reference

## Output files

| at the path of an output | what every command does |
|---|---|
| an input: a log, inventory, policy, key or scenario, or a file or plugin that the scenario names | refuses, even with \`--overwrite\` |
| nothing, or an empty file | writes it |
| an earlier page, picture, asciicast, trace, JUnit file or copy from \`ctl log\` | replaces it with one of the same kind |
| an earlier recording of \`observe\`, \`rollout\`, \`drive\` or \`discovery\` | continues it. These commands replace no file |
| a log that is being written | refuses |
| any other file | replaces it only with \`--overwrite\` |
| a link | follows it |
| a pipe, a terminal, \`/dev/null\` or \`/dev/stdout\` | writes into it |

A log is written while it grows. Every other file takes the place of the old one when it is complete, so a full disk
changes nothing. If a result cannot be saved, it is still printed, followed by \`E_LOG_WRITE\` and the exit code 2.
A run that cannot write its log stops early if it would need more than another minute.
\`serve --socket\` removes only the socket of a killed \`serve\`, which it knows by its owner and the mode 600.
`;

/** The list of commands and their exit codes, in Markdown. Their options are left to `--help`. */
export async function cliReference(): Promise<string> {
  const program = await wholeProgram();
  const section = (title: string, text: string): string =>
    `## ${title}\n\n\`\`\`text\n${text.trimEnd()}\n\`\`\`\n`;
  const codesOf = (command: Command, parent: string): string[] => {
    const name = `${parent} ${command.name()}`;
    const codes = /^Exit codes?\b(?:.+\n)+/m.exec(helpOf(command))?.[0];
    return [
      ...(codes === undefined ? [] : [section(name, codes)]),
      ...command.commands.flatMap((child) => codesOf(child, name)),
    ];
  };
  return [
    HEAD,
    section("Commands", helpOf(program)),
    ...program.commands.flatMap((command) => codesOf(command, "orrery")),
  ].join("\n");
}

/** What `--help` prints. */
export function helpOf(command: Command): string {
  let text = "";
  command.configureOutput({
    getOutHelpWidth: () => WIDTH,
    getOutHasColors: () => false,
    writeOut: (part) => {
      text += part;
    },
  });
  command.outputHelp();
  return text;
}
