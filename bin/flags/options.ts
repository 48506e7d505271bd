/** The one value that `run` and `check` make of their flags and their options file, and its words in a printed command. */

import type { Command } from "commander";
import type { Cluster, ProgramOptions, Settings } from "../../check/cluster/index.js";
import {
  concealRequests,
  mapRequests,
  revealKept,
  type Scenario,
  StartSecrets,
} from "../../sim/scenario/index.js";
import { accept } from "../terminal/refuse.js";
import {
  addOptions,
  longOf,
  pick,
  REPETITION,
  single,
  type Table,
  type Values,
  wordsOf,
} from "./option-table.js";
import { warnReplaced } from "./repeated.js";
import type { ScenarioFlags } from "./scenario-options.js";
import { EXEC, RESULT, SEARCH } from "./search-options.js";
import {
  CHOICES,
  CLIENT,
  HOW_TO_RUN,
  JUDGES,
  OF_PROGRAM,
  PROGRAM,
  ROLLOUT,
  SOURCES,
} from "./subject-options.js";

/** All rows, by the names of their values. */
export const ROWS = {
  ...SOURCES,
  programs: PROGRAM,
  ...OF_PROGRAM,
  ...HOW_TO_RUN,
  ...CLIENT,
  ...JUDGES,
  ...ROLLOUT,
  ...CHOICES,
  exec: EXEC,
  ...SEARCH,
  ...RESULT,
};

export type OptionName = keyof typeof ROWS;

type OfProgram = Values<typeof OF_PROGRAM>;

/** An option that was not given is absent. Those of `OF_PROGRAM` are the source's, because each program has its own. */
export interface Options extends Omit<Values<typeof ROWS>, "programs">, ScenarioFlags {
  readonly programs?: readonly (OfProgram & { readonly file: string })[] | undefined;
  /** The first seed of a check. */
  readonly firstSeed?: number;
  /** Whether the given requests were denied, so that the check of a folder looks for the login. False once it has looked. */
  readonly findsLogin?: boolean;
  /** Whether the check of a folder has found no write, so that it only tries the routes. */
  readonly hasOnlyRoutes?: boolean;
  /** Whether `--tests` has given the check of a folder no write that works, so that it guesses one. */
  readonly guessesWrite?: true;
  /** The options from before the check of a folder took its write from `--tests`. */
  readonly beforeTests?: Options;
  /** Whether the check of a folder has added `prepare` after a table was missing. */
  readonly hasGuessedPrepare?: true;
  /** For `orrery record`: the channel through which the browser reaches the first run. */
  readonly door?: string;
  readonly optionsFile?: string | undefined;
  /** The words that this file has added. */
  readonly wordsOfFile?: readonly string[];
}

/** An option of `OF_PROGRAM` as it was typed, after so many programs. */
type Typed = readonly [name: keyof OfProgram, text: string, programsBefore: number];

export const optionsFile = single(
  "--options <file>",
  "read options from this YAML file, whose keys are their long names",
  String,
);

/** Adds what both commands take. @param sources - further ones of this command */
export function addSubjectOptions(command: Command, sources: Table = {}): Command {
  addOptions(command, { ...SOURCES, programs: PROGRAM, ...sources, optionsFile }, "What to check:");
  addOptions(command, { ...CLIENT, ...JUDGES }, "What must hold:");
  const { fileSystem, ...printed } = CHOICES;
  addOptions(command, { ...OF_PROGRAM, ...HOW_TO_RUN, fileSystem }, "How a program runs:");
  addOptions(command, printed, REPETITION);
  for (const [name, row] of Object.entries(OF_PROGRAM))
    command.on(`option:${longOf(row).slice(2)}`, (text = "") => {
      const { typed = [], programs = [] } = command.opts();
      command.setOptionValue("typed", [...typed, [name, text, programs.length]]);
    });
  return addOptions(command, ROLLOUT, "An OS rollout:");
}

/** Returns the options that a command was given, beside those that only it has. */
export function readOptions<Own>(command: Command): Options & Own {
  const { typed = [], programs: files = [], ...flags } = command.opts();
  const isUnset = (name: string): boolean =>
    name in OF_PROGRAM || (name in ROWS && command.getOptionValueSource(name) === "default");
  const options = Object.fromEntries(Object.entries(flags).filter(([name]) => !isUnset(name)));
  const programs: Record<string, unknown>[] = files.map((file: string) => ({ file }));
  const hasSource = Object.keys(pick(SOURCES, options)).length > 0;
  for (const [name, text, programsBefore] of typed as readonly Typed[]) {
    // A Procfile takes the options of an upgrade wherever they stand.
    const isOfSource = hasSource && (programsBefore === 0 || /upgradeTo|rollback/.test(name));
    const owner = (isOfSource ? options : programs[Math.max(programsBefore - 1, 0)]) ?? options;
    const row: Table[string] = OF_PROGRAM[name];
    const [before, value] = [owner[name], row.read(text, owner[name])];
    if (before !== undefined && !row.repeats)
      warnReplaced(longOf(row).slice(2), `${before}`, `${value}`);
    owner[name] = value;
  }
  return withSecrets((programs.length === 0 ? options : { ...options, programs }) as Options & Own);
}

/** The words that give another command the same programs and the same client. */
export const wordsOfPrograms = (options: Options): string[] => [
  ...wordsOf({ ...SOURCES, ...OF_PROGRAM }, options),
  ...(options.programs ?? []).flatMap((own) =>
    wordsOf({ file: PROGRAM, ...OF_PROGRAM }, { ...own, file: [own.file] }),
  ),
  ...wordsOf({ ...HOW_TO_RUN, ...CLIENT, ...ROLLOUT }, options),
];

/** The keys of `workload` in a scenario file. */
export const workloadOf = (
  options: Options,
): Parameters<Cluster["workload"]>[0] & Settings & { readonly client?: string } => ({
  headers: [],
  ...Object(pick(CLIENT, options)),
  registers: wantsRegisters(options),
  ...(wantsTransactions(options) && { transactions: true }),
});

/** The options with references in place of their secrets, for a printed command or an options file. */
export function withoutSecrets(options: Options, scenario?: Scenario): Options {
  const { programs, prepare } = options;
  const secrets = new StartSecrets([options, ...(programs ?? [])].map(({ env }) => pairsOf(env)));
  const concealed = <Own extends OfProgram>(own: Own): Own => ({
    ...own,
    ...(own.args && { args: secrets.words(own.args) }),
    ...(own.env && {
      env: Object.entries(pairsOf(own.env)).map(
        ([name, value]) => `${name}=${secrets.variable(name, value)}`,
      ),
    }),
  });
  return {
    ...concealed(options),
    ...concealRequests(pick(CLIENT, options), scenario ?? {}),
    ...(programs && { programs: programs.map(concealed) }),
    ...(prepare && { prepare: secrets.text(prepare) }),
  };
}

/** Undoes `withoutSecrets` for the values of the private store. Ends the program if this machine lacks one. */
export function withSecrets<Given extends OfProgram & Pick<Options, "programs">>(
  options: Given,
): Given {
  const { env, programs } = options;
  // A typed variable replaces that of an options file, whose value is then not needed.
  const last = env && { env: Object.entries(pairsOf(env)).map((pair) => pair.join("=")) };
  const revealed = mapRequests({ ...options, ...last, wordsOfFile: undefined }, (text) =>
    accept(revealKept(text)),
  );
  const changed = Object.entries(revealed).filter(([name]) => name in ROWS);
  return {
    ...options,
    ...Object.fromEntries(changed),
    ...(programs && { programs: programs.map(withSecrets) }),
  };
}

/** Splits texts such as `NAME=VALUE`. */
export const pairsOf = (texts: readonly string[] = []): Record<string, string> =>
  Object.fromEntries(texts.map((text) => text.split(/=(.*)/s, 2)));

/** The options of a program or a source, as `cluster()` takes them. */
export function programOptionsOf(own: OfProgram): ProgramOptions & { readonly upgradeTo?: string } {
  const { env, ...others } = pick(OF_PROGRAM, own);
  return { args: [], serves: [], ...Object(others), environment: pairsOf(env) };
}

/** No seed upgrades containers or pods. */
export const hasOnlyDrills = ({ upgradeTo, compose, manifests }: Options): boolean =>
  upgradeTo !== undefined && (compose ?? manifests) !== undefined;

/** Whether the hosts are updated in place of faults. */
export const isRehearsal = ({ rollout, manifests }: Options): boolean =>
  (rollout ?? manifests) !== undefined;

/** Whether the client only asks if its request succeeds. A read with a key or a value lacks its write. */
export function onlyReads(options: Options): boolean {
  const { read, write, client, steps } = options;
  const isPlain = read !== undefined && !/\{(?:key|value)\}/.test(read);
  return isRehearsal(options) && isPlain && (write ?? client ?? steps) === undefined;
}

export const hasClient = (options: Options): boolean =>
  (options.write ?? options.client ?? options.steps ?? options.tests ?? options.openapi) !==
    undefined || onlyReads(options);

export const wantsRegisters = ({ properties = [] }: Options): boolean =>
  properties.some((name) => /^linearizable(?::call,return)?$/.test(name));

export const wantsTransactions = ({ properties = [] }: Options): boolean =>
  properties.some((name) => /^isolated(?::|$)/.test(name));

/** Fills in the options whose defaults depend on other options. */
export function withDefaults<Given extends Options>(options: Given): Given {
  return {
    ...(wantsRegisters(options) && hasClient(options) && { reads: "everywhere" }),
    ...(options.goTest !== undefined && { switches: "all" }),
    ...options,
  };
}
