import { isVolatile, UNKNOWN_CONTENTS } from "../models/ignition/index.js";
import { parseScript } from "../models/shell/index.js";
import { baseName } from "../text/words/index.js";
import type { HostStep } from "./context.js";
import type { HostState } from "./state.js";

/** A path and its new text. Null removes the file. */
type Change = readonly [path: string, text: string | null];

interface FileCommand {
  /** The flags that are modelled. With any other, the command does nothing. */
  readonly flags: RegExp;
  changes(host: HostState, paths: readonly string[], flags: readonly string[]): Change[];
}

/** A directory exists only if it has a file. This one is hidden, so the directory still counts as empty. */
export const FOLDER_MARK = ".directory";

const COMMANDS = new Map<string, FileCommand>([
  ["touch", { flags: /^-[am]+$/, changes: touch }],
  ["mkdir", { flags: /^-(?:[pvm]+\d*|-parents|-mode=.*)$/, changes: makeDirectories }],
  ["rm", { flags: /^-(?:[frRv]+|-force|-recursive)$/, changes: remove }],
  ["unlink", { flags: /^--$/, changes: remove }],
  ["cp", { flags: /^-(?:[fpv]+|-force)$/, changes: copy }],
  ["install", { flags: /^-(?:[Dpvmog]+\d*|-mode=.*)$/, changes: copy }],
  ["mv", { flags: /^-(?:[fv]+|-force)$/, changes: move }],
]);

const filesUnder = ({ files }: HostState, path: string): string[] =>
  [...files.keys()].filter((name) => name.startsWith(path.replace(/\/*$/, "/")));

function touch({ files, systemd }: HostState, paths: readonly string[]): Change[] {
  return paths.map((path) => [path, systemd.files.get(path) ?? files.get(path) ?? ""]);
}

/** Only those that a condition names. Many units make directories, and stored logs hold the hashes of their hosts. */
function makeDirectories({ systemd }: HostState, paths: readonly string[]): Change[] {
  const conditions = [...systemd.units.values()].flatMap(({ config }) => config.conditions);
  return paths
    .map((path) => path.replace(/\/*$/, "/"))
    .filter((folder) => conditions.some(({ path }) => folder.startsWith(path)))
    .map((folder) => [`${folder}${FOLDER_MARK}`, ""]);
}

function remove(host: HostState, paths: readonly string[], flags: readonly string[]): Change[] {
  const isRecursive = flags.some((flag) => /^-(?:\w*r|-recursive)/i.test(flag));
  const inside = isRecursive ? paths.flatMap((path) => filesUnder(host, path)) : [];
  return [...paths, ...inside].map((path) => [path, null]);
}

function copy(host: HostState, paths: readonly string[]): Change[] {
  const target = paths.at(-1) ?? "";
  const isFolder = paths.length > 2 || target.endsWith("/") || filesUnder(host, target).length > 0;
  return paths.slice(0, -1).map((source) => {
    const path = isFolder ? `${target.replace(/\/*$/, "/")}${baseName(source)}` : target;
    const text = source === "/dev/null" ? "" : host.files.get(source);
    return [path, text ?? host.files.get(path) ?? UNKNOWN_CONTENTS];
  });
}

function move(host: HostState, paths: readonly string[]): Change[] {
  return [...remove(host, paths.slice(0, -1), []), ...copy(host, paths)];
}

function readCommand([program = "", ...args]: readonly string[]):
  | ((host: HostState) => Change[])
  | null {
  const command = COMMANDS.get(baseName(program));
  if (command === undefined) return null;
  const flags = args.filter((arg) => arg.startsWith("-") && arg !== "--");
  const isModeOrOwner = (arg: string, at: number) =>
    !arg.startsWith("/") && /^-\w*[mog]$/.test(args[at - 1] ?? "");
  const paths = args.filter((arg, at) => !arg.startsWith("-") && !isModeOrOwner(arg, at));
  const isPlain =
    flags.every((flag) => command.flags.test(flag)) &&
    paths.every((path) => /^\/[^*?[{]*$/.test(path));
  return isPlain ? (host) => command.changes(host, paths, flags) : null;
}

/** Whether a command line creates or removes files in a way that is modelled: with known flags, and whole paths. */
export const isFileCommand = (argv: readonly string[]): boolean => readCommand(argv) !== null;

/** Gives a command its effect on files, if it has one. The world still runs the process, and reports its end. */
export function applyFileCommand(step: HostStep, argv: readonly string[]): void {
  const { host } = step;
  for (const [path, text] of readCommand(argv)?.(host) ?? []) {
    writeFile(step, path, text);
    if (text === null || !isVolatile(path)) continue;
    host.volatileFiles ??= new Set();
    host.volatileFiles.add(path);
  }
}

/** Gives a script its effect if it is only a list of such commands. */
export function applyFileScript(
  step: HostStep,
  text: string,
  environment: Readonly<Record<string, string>>,
): void {
  const script = parseScript(text, environment);
  if (!script.ok || script.code.some(({ op }) => op !== "run" && op !== "unless")) return;
  const commands = script.code.flatMap((one) => (one.op === "run" ? [one.argv] : []));
  if (commands.every((argv) => isFileCommand(argv) || /^(?:set|echo|sync)$/.test(argv[0] ?? "")))
    for (const argv of commands) applyFileCommand(step, argv);
}

/** Whether a command is `test ! -f PATH` for a file that exists. A file that the model lacks may exist too, so other tests pass. */
export function isFailingTest(
  host: HostState,
  [program = "", ...args]: readonly string[],
): boolean {
  if (!["test", "["].includes(baseName(program))) return false;
  const path = /^! -[ef] (\S+)(?: \])?$/.exec(args.join(" "))?.[1];
  return path !== undefined && host.systemd.files.has(path);
}

/** Writes a file of a running host, or removes it if `text` is null. */
export function writeFile({ host, inbox }: HostStep, path: string, text: string | null): void {
  if (text === null) host.files.delete(path);
  else host.files.set(path, text);
  inbox.push({ to: "systemd", stimulus: { kind: "file-changed", path, text } });
}

/** Drops the files that commands have left in /run and /tmp. */
export function dropVolatileFiles(host: HostState): void {
  if (host.volatileFiles === undefined) return;
  for (const path of host.volatileFiles) {
    host.files.delete(path);
    host.systemd.files.delete(path);
  }
  delete host.volatileFiles;
}
