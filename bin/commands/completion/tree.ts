import type { Argument, Command, Option } from "commander";
import { BUGS, SAFEGUARDS } from "../../../sim/scenario/index.js";

/** The completions for an argument or an option's value. */
export type Values =
  | { readonly kind: "words"; readonly words: readonly string[] }
  | { readonly kind: "scenario" | "file" | "none" };

/** An option, with the data that completion scripts need. */
export interface CompletedOption {
  /** With its dashes, such as `--seed`. */
  readonly long: string;
  /** Such as `-s`, or null. */
  readonly short: string | null;
  readonly description: string;
  /** Null if the option takes no value. */
  readonly value: Values | null;
  readonly repeats: boolean;
}

/** A command as the scripts need it. */
export interface CompletedCommand {
  /** The words that lead to the command, such as `orrery fleet start`. */
  readonly path: string;
  readonly description: string;
  readonly options: readonly CompletedOption[];
  readonly children: readonly { readonly name: string; readonly description: string }[];
  readonly values: Values;
}

/** The command and all those below it, parents first. */
export function treeOf(command: Command, parent = ""): readonly CompletedCommand[] {
  const path = `${parent}${command.name()}`;
  const help = command.createHelp();
  const children = help.visibleCommands(command);
  return [
    {
      path,
      description: command.description(),
      options: help.visibleOptions(command).flatMap(completedOption),
      children: children.map((child) => ({
        name: child.name(),
        description: child.summary() || child.description(),
      })),
      values: valuesOfArgument(command.registeredArguments[0]),
    },
    ...command.commands.flatMap((child) => treeOf(child, `${path} `)),
  ];
}

function completedOption(option: Option): readonly CompletedOption[] {
  const { long, short, description, argChoices, flags } = option;
  if (long === undefined) return [];
  const takesValue = option.required || option.optional;
  const values = KNOWN_VALUES[long] ?? valuesOf(argChoices, /<(.*?)>/.exec(flags)?.[1] ?? "");
  const repeats = description.includes("repeatable") || option.parseArg?.length === 2;
  return [{ long, short: short ?? null, description, value: takesValue ? values : null, repeats }];
}

function valuesOfArgument(argument: Argument | undefined): Values {
  if (argument === undefined) return { kind: "none" };
  return valuesOf(argument.argChoices, argument.name());
}

/** Options whose values commander doesn't know. */
const KNOWN_VALUES: Readonly<Record<string, Values>> = {
  "--scenario": { kind: "scenario" },
  "--safeguard": { kind: "words", words: Object.keys(SAFEGUARDS) },
  "--bug": { kind: "words", words: Object.keys(BUGS) },
};

/** @param name - of the argument or value in the help, such as `file` */
function valuesOf(choices: readonly string[] | undefined, name: string): Values {
  if (choices !== undefined) return { kind: "words", words: choices };
  if (/^scenarios?$/.test(name)) return { kind: "scenario" };
  return {
    kind: /^(files?|path|log|inventory|units?|socket|folder)$/.test(name) ? "file" : "none",
  };
}
