import type { Command, Option } from "commander";
import { markdownTable } from "../../core/text/words/index.js";
import { wholeProgram } from "../commands/program.js";
import { generatedFrom, page, plain } from "./markdown.js";

/** Columns of the help texts, whatever the terminal. */
const WIDTH = 100;

const OUTPUT_FILES = `## Output files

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
\`serve --socket\` removes only the socket of a killed \`serve\`, which it knows by its owner and the mode 600.`;

/** Every command with its arguments, options, exit codes and examples, in Markdown. */
export async function cliReference(): Promise<string> {
  const program = await wholeProgram();
  return page([
    generatedFrom("the --help texts"),
    "# Command-line reference",
    "This page has what `orrery COMMAND --help` prints. Every command also takes `-h` and `--help`. The [exit codes of `orrery`](#orrery) apply unless a command has its own. [JSON output](json.md) has the fields of `--json`.",
    ...commandsBelow(program).flatMap((command) => [
      ...sectionOf(command),
      ...(command === program ? [OUTPUT_FILES] : []),
    ]),
  ]);
}

/** A command and all its subcommands, each before its own. */
export function commandsBelow(command: Command): Command[] {
  return [command, ...subcommandsOf(command).flatMap(commandsBelow)];
}

/** Commander's `help` is not among `commands`, and has no section. */
const subcommandsOf = (command: Command): Command[] =>
  command
    .createHelp()
    .visibleCommands(command)
    .filter((child) => command.commands.includes(child));

/** Such as `orrery plan drain`. */
export const pathOf = (command: Command): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;

export const anchorOf = (command: Command): string => pathOf(command).replaceAll(" ", "-");

const shownOptions = ({ options }: Command): Option[] => options.filter(({ hidden }) => !hidden);

/** The options of a subcommand that repeat its parent's, as those of `fleet` do. */
function inheritedBy(command: Command): Option[] {
  const ofParent = command.parent === null ? [] : shownOptions(command.parent);
  return shownOptions(command).filter(({ flags, description }) =>
    ofParent.some((other) => other.flags === flags && other.description === description),
  );
}

/** The options in a command's section: those that `--help` shows, but for `--help` itself and those of its parent. */
export function optionsOf(command: Command): Option[] {
  const inherited = inheritedBy(command);
  return shownOptions(command).filter((option) => !inherited.includes(option));
}

function sectionOf(command: Command): string[] {
  const help = command.createHelp();
  const { parent } = command;
  const isNested = parent !== null && parent.parent !== null;
  const description = command.description() || command.summary();
  const described = help.visibleArguments(command);
  const argumentRows = described.map((argument) => [
    `\`${argument.name()}\``,
    plain(help.argumentDescription(argument)),
  ]);
  const inherited = inheritedBy(command).map(({ long, flags }) => `\`${long ?? flags}\``);
  const end = endOfHelp(command);
  return [
    `${isNested ? "###" : "##"} ${pathOf(command)}`,
    `${plain(description.charAt(0).toUpperCase() + description.slice(1))}.`,
    fenced(`Usage: ${help.commandUsage(command)}`),
    ...(argumentRows.length === 0 ? [] : [markdownTable(["argument", "meaning"], argumentRows)]),
    ...groupedTables(subcommandsOf(command), {
      head: ["command", "purpose"],
      headingOf: (child) => child.helpGroup(),
      rowOf: (child) => [
        `[\`${child.name()}\`](#${anchorOf(child)})`,
        plain(help.subcommandDescription(child)),
      ],
    }),
    ...groupedTables(optionsOf(command), {
      head: ["option", "meaning"],
      headingOf: (option) => option.helpGroupHeading,
      rowOf: (option) => [`\`${option.flags}\``, plain(help.optionDescription(option))],
    }),
    ...(parent === null || inherited.length === 0
      ? []
      : [
          `It also takes these options of [\`${pathOf(parent)}\`](#${anchorOf(parent)}): ${inherited.join(", ")}.`,
        ]),
    ...(end === "" ? [] : [fenced(end)]),
  ];
}

const fenced = (text: string): string => `\`\`\`text\n${text}\n\`\`\``;

interface Layout<T> {
  readonly head: readonly string[];
  headingOf(item: T): string | undefined;
  rowOf(item: T): readonly string[];
}

/** One table for each heading of `--help`. */
function groupedTables<T>(items: readonly T[], { head, headingOf, rowOf }: Layout<T>): string[] {
  const titleOf = (item: T): string =>
    (headingOf(item) ?? "").replace(/^(?:Commands|Options):|:$/g, "").trim();
  return [...new Set(items.map(titleOf))].flatMap((title) => [
    ...(title === "" ? [] : [`**${plain(title)}**`]),
    markdownTable(head, items.filter((item) => titleOf(item) === title).map(rowOf)),
  ]);
}

/** What `--help` prints beside Commander's lists: remarks, exit codes and examples. */
function endOfHelp(command: Command): string {
  const whole = helpOf(command);
  const lists = command.helpInformation();
  if (!whole.includes(lists))
    throw new Error(`the help of ${pathOf(command)} lacks Commander's lists`);
  return whole.replace(lists, "").replace(/^\n+/, "").trimEnd();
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
