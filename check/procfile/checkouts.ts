import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import { failedIn } from "../../sim/scenario/index.js";
import type { Entries } from "./entries.js";
import { foldersAbove, textAt } from "./folders.js";
import { hostsIn, type ProcfileLine, type ReleaseOptions, readProcfile } from "./lines.js";
import { LineError } from "./words.js";

/** How the lines of a Procfile run. */
export interface ProcfileOptions extends ReleaseOptions {
  /** The Go package of a binary that is not named after it. */
  readonly program?: string | undefined;
  /** The names of lines that run as real processes, although they are in Go or Node. */
  readonly native?: readonly string[] | undefined;
  /** Variables of all lines. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** The folder of a second checkout, to which each line moves in turn. */
  readonly upgradeTo?: string | undefined;
  /** Whether that upgrade is also rolled back, true. */
  readonly rollback?: boolean | undefined;
  /** @internal A rollout can neither add an entry nor remove one. */
  readonly keepsEntries?: boolean | undefined;
}

/** A line with its next version. A removed one has none, and an added one is its own. */
export interface VersionedLine extends ProcfileLine {
  readonly next?: ProcfileLine | undefined;
  readonly isAdded?: true;
}

/** The folders with the packages of a checkout, and the files that say which those are. */
const PACKAGES = [
  { folders: ["node_modules"], locks: ["package-lock.json", "yarn.lock", "pnpm-lock.yaml"] },
  {
    folders: [".venv", "venv"],
    locks: ["requirements.txt", "poetry.lock", "uv.lock", "Pipfile.lock"],
  },
] as const;

/** The real path of the nearest one; undefined if there is none, so that the machine's packages are used. */
function packagesOf(checkout: string, names: readonly string[]): string | undefined {
  const paths = foldersAbove(resolve(checkout)).flatMap((folder) =>
    names.map((name) => join(folder, name)),
  );
  const path = paths.find((each) => existsSync(each));
  return path && realpathSync(path);
}

function warningsOnPackages(first: string, next: string): Diagnostic[] {
  return PACKAGES.flatMap(({ folders, locks }) => {
    const lock = locks.find((name) => textAt(join(first, name)) !== textAt(join(next, name)));
    if (lock === undefined || packagesOf(first, folders) !== packagesOf(next, folders)) return [];
    const found = `another ${lock} than in ${first}, but the same packages`;
    const advice =
      "Install each version in its own folder, or one of them is tested with the wrong packages.";
    return new LineError(found, `a ${folders[0]} in each checkout`, advice).at(
      join(next, lock),
      1,
      "warning",
    );
  });
}

/** Only one virtual environment can be active in the user's shell, so each checkout gets its own. */
function withVenv(
  options: ProcfileOptions,
  checkout: string,
): Pick<ProcfileOptions, "environment"> {
  const [bin] = PACKAGES[1].folders
    .map((name) => resolve(checkout, name, "bin"))
    .filter((each) => existsSync(each));
  const { environment, upgradeTo } = options;
  if (bin === undefined || upgradeTo === undefined) return {};
  return {
    environment: { ...environment, PATH: `${bin}:${environment?.PATH ?? process.env.PATH}` },
  };
}

/**
 * Reads the lines of a Procfile, each with its `next` version if there is a second checkout.
 *
 * @param entries - those of a file that is no Procfile. Both checkouts get them
 */
export function readCheckouts(
  path: string,
  given: ProcfileOptions,
  entries?: Entries,
): Parsed<VersionedLine[]> {
  const options = { ...given, entries };
  const { upgradeTo: folder, keepsEntries } = options;
  const lines = readProcfile(path, { ...options, ...withVenv(given, dirname(path)) });
  if (!lines.ok || folder === undefined) return lines;
  const later = nextLines(path, folder, lines.value, { ...options, ...withVenv(given, folder) });
  if (!later.ok) return later;
  const added = later.value.filter(({ host }) => lines.value.every((line) => line.host !== host));
  return {
    ok: true,
    warnings: [...lines.warnings, ...later.warnings, ...warningsOnPackages(dirname(path), folder)],
    value: [
      ...lines.value.map((line) => ({
        ...line,
        next: later.value.find(({ host }) => host === line.host),
      })),
      ...(keepsEntries ? [] : added).map((line) => ({
        ...line,
        next: line,
        isAdded: true as const,
      })),
    ],
  };
}

/** The second checkout may have other arguments in a Procfile of its own. */
function nextLines(
  path: string,
  folder: string,
  lines: readonly ProcfileLine[],
  options: ProcfileOptions & { readonly entries: Entries | undefined },
): Parsed<ProcfileLine[]> {
  const refusal = (file: string, found: string, advice: string): Parsed<never> => {
    const expected = "a second checkout with the same servers";
    return failedIn(file, found, expected, advice, "E_PROGRAM");
  };
  const advice = "Make one with: git worktree add ../next BRANCH";
  if (!existsSync(folder) || !statSync(folder).isDirectory())
    return refusal(folder, "no folder", advice);
  if (resolve(folder) === resolve(dirname(path)))
    return refusal(folder, "the Procfile's own folder", advice);
  const own = join(folder, basename(path));
  const program = options.program && join(folder, relative(dirname(path), options.program));
  // The port of a removed entry is free, so that an entry which is only renamed is still reached.
  const hosts = hostsIn(textAt(own));
  const former = lines.filter(({ host }) => hosts.includes(host));
  const next =
    options.entries === undefined && existsSync(own)
      ? readProcfile(own, { ...options, folder, program, former, prefix: "NEXT_DOTENV" })
      : readProcfile(path, { ...options, folder, program });
  const lacking =
    options.keepsEntries &&
    next.ok &&
    lines.find(({ host }) => next.value.every((each) => each.host !== host));
  return lacking ? refusal(own, `no entry ${lacking.host}`, "Add it.") : next;
}
