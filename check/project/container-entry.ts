/** Turns the start of a container into a command for the programs that are installed on this machine. */
import { existsSync, statSync } from "node:fs";
import { basename, join, posix, relative, resolve } from "node:path";
import { quoteWord } from "../../core/models/shell/index.js";
import type { Secrets } from "../../sim/scenario/index.js";
import { defaultCommandIn, type Entry } from "../procfile/index.js";
import type { Stage } from "./dockerfile.js";
import { orNothing } from "./files.js";
import { isWithin, outerOf } from "./places.js";

/** A container's settings, from its Dockerfile and its service. Its commands and variables may have references. */
export interface Container extends Stage {
  readonly name: string;
  readonly names: readonly string[];
  /** Its folder, unless a place has its working directory. */
  readonly context: string | undefined;
  /** The first one that it publishes. */
  readonly port?: number | undefined;
}

/** These describe the image's own installation. Without the last one, each start would compile Python again. */
const OF_IMAGE =
  /^(?:PATH|HOME|LD_\w+|VIRTUAL_ENV|JAVA_HOME|GO(?:PATH|ROOT)|GEM_HOME|BUNDLE_\w+|PYTHONDONTWRITEBYTECODE)$/;
/** Others may have the path of a URL, such as `/api`. */
const HAS_PATH =
  /(?:^|_)(?:DIR|DIRECTORY|FOLDER|FILE|LOCATION|DB|DATABASE|SQLITE|DATA|CONFIG|STORAGE)(?:_PATH|_URL)?$|^(?:PYTHON|NODE_)PATH$/;
const ABSOLUTE_PATH = /(?<=^|[\s="';]|:\/\/\/|file:)\/[\w.@-][\w./@-]*/g;
const IS_SCRIPT = /\.(?:ba)?sh$|entrypoint/i;
/** They build a Go program again after each change. */
const REBUILDS = /^(?:air|CompileDaemon|reflex|fresh|gow)\b/;
const WAITS = /^(?:(?:ba)?sh +)?(\S*wait[\w.-]*)\s.*?\s--\s+/;

function scriptIn([shell = "", option = "", script, ...rest]: readonly string[]):
  | string
  | undefined {
  const isShell = /(?:^|\/)(?:ba|a|da)?sh$/.test(shell) && /^-[elux]*c$/.test(option);
  return isShell && rest.length === 0 ? script : undefined;
}

/** An entry has one line. */
const oneLine = (script: string): string =>
  script
    .replace(/^\s*#.*$/gm, "")
    .replace(/\\\n/g, " ")
    .trim()
    .replace(/(&&|\||;|\b(?:do|then|else))?[ \t]*\n\s*/g, (_, sign) => `${sign ?? ";"} `);

/** A script as the entrypoint prepares the image's own system, and then starts the command. */
function wordsOf({ entrypoint = [], command = [] }: Container): {
  readonly words: readonly string[];
  readonly skipped?: string;
} {
  const own = entrypoint.slice(/(?:^|\/)(?:tini|dumb-init)$/.test(entrypoint[0] ?? "") ? 1 : 0);
  const program = own.slice(own[0] === "--" ? 1 : 0);
  const script = program.slice(0, 3).find((word) => IS_SCRIPT.test(word) && !/\s/.test(word));
  if (script !== undefined && !/wait/.test(script) && command.length > 0)
    return { words: command, skipped: basename(script) };
  return { words: scriptIn(program) === undefined ? [...program, ...command] : program };
}

/**
 * Undefined if the container has none of the project's files.
 *
 * @param root - the folder of the Compose file or the Dockerfile
 */
export function entryOf(
  container: Container,
  root: string,
  secrets: Secrets,
): (Entry & { readonly skipped: string | undefined }) | undefined {
  const { name, names, places, workdir, context, port = 5000 } = container;
  const folder = [outerOf(places, workdir), context].find(
    (path) => path !== undefined && orNothing(() => statSync(path).isDirectory()),
  );
  if (folder === undefined) return undefined;
  const local = (path: string): string => {
    const inner = posix.resolve(workdir, path);
    const isInWorkdir = workdir !== "/" && isWithin(workdir, inner);
    const found = outerOf(places, inner);
    const isSure = found !== undefined && (isInWorkdir || existsSync(found));
    const outer = isSure ? found : isInWorkdir && join(folder, posix.relative(workdir, inner));
    return outer ? `./${relative(folder, outer)}`.replace(/\/$/, "") : inner;
  };
  const localProgram = (path: string): string => {
    const moved = local(path);
    return /\/s?bin\/[^/]+$/.test(path) && !existsSync(resolve(folder, moved))
      ? basename(path)
      : moved;
  };
  const { words, skipped } = wordsOf(container);
  const revealed = words.map((word) => secrets.reveal(word));
  const command = oneLine(scriptIn(revealed) ?? revealed.map(quoteWord).join(" "))
    .replace(ABSOLUTE_PATH, localProgram)
    // The image's build has installed this script, or has made it executable.
    .replace(WAITS, (all, script) => (isExecutable(resolve(folder, script)) ? all : ""));
  const environment = Object.entries(container.environment)
    .filter(([variable]) => !OF_IMAGE.test(variable))
    .map(([variable, value]) => [
      variable,
      HAS_PATH.test(variable) ? value.replace(ABSOLUTE_PATH, local) : value,
    ]);
  const volumes = container.volumes
    .filter((path) => !/node_modules|venv|cache/.test(path))
    .map(local)
    .filter((path) => path.startsWith("/") || !existsSync(resolve(folder, path)));
  return {
    name,
    names,
    folder: relative(root, folder),
    command: command === "" || REBUILDS.test(command) ? undefined : command,
    secrets: words.flatMap((word) => secrets.split(word)).flatMap((part) => part.name ?? []),
    environment: Object.fromEntries(environment),
    usual: defaultCommandIn(folder)?.replace("$PORT", String(port)),
    // Only Linux runs native programs.
    before:
      volumes.length > 0 && process.platform === "linux"
        ? [`mkdir -p ${[...new Set(volumes)].map(quoteWord).join(" ")}`]
        : [],
    skipped,
  };
}

const isExecutable = (path: string): boolean =>
  ((orNothing(() => statSync(path).mode) ?? 0) & 0o111) !== 0;
