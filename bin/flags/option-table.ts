/** Tables of options. One row gives an option its help, its parser, its type, its key in an options file and its words in a reproduction. */
import { type Command, InvalidArgumentError, Option } from "commander";

/** An option whose value has the type `Value`. The key of the row names that value. */
export interface Row<Value> {
  /** Such as `-o, --out <folder>`. */
  readonly flags: string;
  readonly help: string;
  readonly choices?: readonly string[];
  readonly repeats?: true;
  /** Adds one occurrence of the option to those before it. @throws InvalidArgumentError */
  read(text: string, before?: Value): Value;
  /** What a refusal shows of a text that may have a secret. */
  quote?(text: string): string;
  /** The inverse of `read`, if `String` is not. A list has one text for each occurrence. */
  write?(value: Value): string | readonly string[];
}

export type Table = Readonly<Record<string, Row<unknown>>>;

/** What the options of a table give. */
export type Values<Rows> = {
  readonly [Name in keyof Rows]?: (Rows[Name] extends Row<infer Value> ? Value : never) | undefined;
};

type Read<Value> = (text: string) => Value;

export const single = <Value>(flags: string, help: string, read: Read<Value>): Row<Value> => ({
  flags,
  help,
  read,
});

export function repeated<Value>(
  flags: string,
  help: string,
  read: Read<Value>,
): Row<readonly Value[]> {
  const add = (text: string, before: readonly Value[] = []) => [...before, read(text)];
  return { flags, help: `${help}; can be repeated`, repeats: true, read: add };
}

/** Collects the values of an option that can be repeated; each may be a comma-separated list. */
export function collect(text: string, before: readonly string[] = []): string[] {
  return [...before, ...text.split(",").filter((part) => part !== "")];
}

export function listed(flags: string, help: string): Row<readonly string[]> {
  return { ...repeated(flags, help, String), read: collect };
}

export function oneOf<const Value extends string>(
  flags: string,
  help: string,
  choices: readonly Value[],
): Row<Value> {
  const read = (text: string): Value =>
    choices.find((each) => each === text) ?? invalid(`Allowed choices are ${choices.join(", ")}.`);
  return { flags, help, choices, read };
}

/** An option without a value. It gives true, or false if it begins with `--no-`. */
export const toggle = (flags: string, help: string): Row<boolean> =>
  single(flags, help, () => !flags.startsWith("--no-"));

/** Returns a parser of the texts that match. */
export const matching =
  (pattern: RegExp, expected: string): Read<string> =>
  (text) =>
    pattern.test(text) ? text : invalid(`Expected ${expected}.`);

export function wholeNumber(low: number, high: number): Read<number> {
  return (text) =>
    /^\d+$/.test(text) && Number.isSafeInteger(+text) && +text >= low && +text <= high
      ? Number(text)
      : invalid(`expected a whole number from ${low} to ${high}.`);
}

export function invalid(message: string): never {
  throw new InvalidArgumentError(message);
}

/** Such as `--out`. */
export const longOf = ({ flags }: Row<unknown>): string => /--[\w-]+/.exec(flags)?.[0] ?? flags;

/** The heading of the options that a report prints in its command, and that few users type. It comes last in the help. */
export const REPETITION = "To repeat a run (reports print these):";

/** @param heading - of these options in the help */
export function addOptions(command: Command, table: Table, heading?: string): Command {
  for (const [name, { flags, help, choices, read, quote }] of Object.entries(table)) {
    const option = Object.assign(new Option(flags, help), { attributeName: () => name });
    if (choices !== undefined) option.choices(choices);
    else if (option.required)
      option.argParser((text, before) => {
        try {
          return read(text, before);
        } catch (error) {
          if (quote === undefined || !(error instanceof InvalidArgumentError)) throw error;
          // Commander's own message has the whole text.
          return command.error(
            `error: option '${flags}' argument '${quote(text)}' is invalid. ${error.message}`,
          );
        }
      });
    command.addOption(heading === undefined ? option : option.helpGroup(heading));
  }
  return command;
}

/** Takes the values of a table from an object that has others too. */
export function pick<Rows extends Table>(table: Rows, values: Values<Rows>): Values<Rows> {
  const entries = Object.entries(values).filter(
    ([name, value]) => name in table && value !== undefined,
  );
  return Object.fromEntries(entries) as Values<Rows>;
}

/** The words from which a command reads the same values again, in the order of the table. */
export function wordsOf<Rows extends Table>(table: Rows, values: Values<Rows>): string[] {
  return Object.entries(table).flatMap(([name, row]) => {
    const [value, flag] = [values[name], longOf(row)];
    if (value === undefined) return [];
    if (typeof value === "boolean") return value === row.read("") ? [flag] : [];
    const texts = row.write ? [row.write(value)].flat() : [value].flat().map(String);
    // As a word of its own, a value such as --version would be taken for our option.
    return texts.flatMap((text) => (text.startsWith("-") ? [`${flag}=${text}`] : [flag, text]));
  });
}
