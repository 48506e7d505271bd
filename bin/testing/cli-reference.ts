import type { Command, Option } from "commander";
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
| an earlier page, picture, asciicast, trace or copy from \`ctl log\` | replaces it with one of the same kind |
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

/** The reference of all commands, in Markdown: what `--help` prints for each, with every option described once. */
export async function cliReference(): Promise<string> {
  return [HEAD, ...sections(await wholeProgram(), "", [], new Map())].join("\n");
}

/** @param described - by the whole help of an option, the first command that has it */
function sections(
  command: Command,
  parent: string,
  inherited: readonly Option[],
  described: Map<string, string>,
): string[] {
  const name = `${parent}${command.name()}`;
  const depth = name.split(" ").length;
  const flags = new Set(inherited.map((option) => option.flags));
  const help = command.createHelp();
  const repeated = new Map<string, Option[]>();
  for (const option of help.visibleOptions(command).filter((each) => !flags.has(each.flags))) {
    const key = `${option.flags} ${help.optionDescription(option)}`;
    const first = described.get(key);
    if (first === undefined) described.set(key, name);
    else repeated.set(first, [...(repeated.get(first) ?? []), option]);
  }
  const omitted = [...repeated.values()].flat().map((option) => option.flags);
  const text = helpOf(command, new Set([...flags, ...omitted])).trimEnd();
  const others = [...repeated].map(([first, options]) => {
    const names = options.filter(({ long }) => long !== "--help").map(({ long }) => `\`${long}\``);
    return names.length === 0 ? "" : `\nIt takes ${names.join(", ")} as \`${first}\` does.\n`;
  });
  const more = flags.size > 0 ? `\nThe options of \`${parent.trim()}\` apply too.\n` : "";
  const nested = command.commands.flatMap((child) => {
    const shared = depth === 1 ? [] : command.options.filter((option) => isIn(child, option));
    return sections(child, `${name} `, shared, described);
  });
  return [
    `${"#".repeat(Math.max(depth, 2))} ${name}\n\n\`\`\`text\n${text}\n\`\`\`\n${more}${others.join("")}`,
    ...nested,
  ];
}

function isIn(command: Command, { flags, hidden }: Option): boolean {
  return !hidden && command.options.some((option) => option.flags === flags);
}

/** What `--help` prints, without the options that `inherited` names. */
function helpOf(command: Command, inherited: ReadonlySet<string>): string {
  let text = "";
  const { visibleOptions } = command.createHelp();
  command.configureHelp({
    ...command.configureHelp(),
    visibleOptions(of) {
      return visibleOptions.call(this, of).filter(({ flags }) => !inherited.has(flags));
    },
  });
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
