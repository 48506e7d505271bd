import type { Command } from "commander";
import { wholeProgram } from "../commands/program.js";
import { withBlock } from "./markdown.js";

/** Columns of the help texts, whatever the terminal. */
const WIDTH = 100;

/** Returns docs/reference/cli.md with the current commands and the names of their options. */
export async function withCommands(page: string): Promise<string> {
  const commands = subcommandsOf(await wholeProgram());
  return withBlock(page, "commands", commands.map(sectionOf).join("\n\n"));
}

/** Commander's `help` is not among `commands`, and has no section. */
const subcommandsOf = (command: Command): Command[] =>
  command
    .createHelp()
    .visibleCommands(command)
    .filter((child) => command.commands.includes(child));

const optionsOf = ({ options }: Command): string[] =>
  options.filter(({ hidden }) => !hidden).map(({ long, flags }) => long ?? flags);

const codes = (words: readonly string[]): string => words.map((word) => `\`${word}\``).join(" ");

/** So many options in common with another command are named once. */
const SHARED_MIN = 20;

/** The command's options, without those of its parent, and without those that `check` has just listed. */
function optionList(command: Command): string {
  const { parent } = command;
  const own = optionsOf(command).filter((name) => !(parent && optionsOf(parent).includes(name)));
  const check = parent?.commands.find((other) => other.name() === "check" && other !== command);
  const ofCheck = check === undefined ? [] : optionsOf(check);
  const further = own.filter((name) => !ofCheck.includes(name));
  return own.length - further.length < SHARED_MIN
    ? codes(own)
    : `most of those of \`check\`, and ${codes(further)}`;
}

function sectionOf(command: Command): string {
  const summary = command.summary();
  const options = optionList(command);
  const children = subcommandsOf(command).map((child) => {
    const names = [child.name(), ...subcommandsOf(child).map((each) => each.name())];
    const more = [child, ...subcommandsOf(child)].map(optionList).filter(Boolean).join(" ");
    return `- ${codes(names)}${more && `: ${[...new Set(more.split(" "))].join(" ")}`}`;
  });
  const sentence = `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`;
  return [`### orrery ${command.name()}`, `${sentence}${options && ` Options: ${options}`}`]
    .concat(children.length > 0 ? [children.join("\n")] : [])
    .join("\n\n");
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
