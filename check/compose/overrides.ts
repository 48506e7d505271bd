/** Projects of several files. Compose itself merges them, because its rules differ from key to key and from version to version. */
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { devNull } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";

/** In the order in which Compose looks for them. */
export const DEFAULT_NAMES: readonly string[] = [
  "compose.yaml",
  "compose.yml",
  "docker-compose.yml",
  "docker-compose.yaml",
];
const OVERRIDE_NAMES = [
  "compose.override.yml",
  "compose.override.yaml",
  "docker-compose.override.yml",
  "docker-compose.override.yaml",
];

/** The plugin of Docker, and the program that is installed alone. */
const COMMANDS = [["docker", "compose"], ["docker-compose"]] as const;
/** The result keeps its variables and paths as they were written, so it has no value of `.env` and nothing of this machine. */
const AS_WRITTEN = [
  "--no-interpolate",
  "--no-env-resolution",
  "--no-path-resolution",
  "--no-normalize",
  "--no-consistency",
];
const TIMEOUT_MS = 60_000;

/**
 * The files that a plain `docker compose up` reads in the folder of this one, from the working directory. It is only this file if its
 * owner must name it with `-f`, because Compose then reads no other.
 *
 * @param variables - those of `.env`, and those that replace them
 */
export function filesOfProject(
  path: string,
  variables: Readonly<Record<string, string | undefined>>,
): string[] {
  const seen = (name: string): string => relative(".", resolve(dirname(path), name));
  const own = seen(basename(path));
  const listed = (variables.COMPOSE_FILE ?? "")
    .split(variables.COMPOSE_PATH_SEPARATOR || ":")
    .filter((name) => name !== "")
    .map(seen);
  if (listed.includes(own)) return listed;
  if (!DEFAULT_NAMES.includes(basename(path))) return [own];
  if (listed.length > 0) return listed;
  const override = OVERRIDE_NAMES.find((name) => existsSync(join(dirname(path), name)));
  return override === undefined ? [own] : [own, seen(override)];
}

export type Merged =
  | { readonly ok: true; readonly text: string }
  | {
      readonly ok: false;
      readonly found: string;
      readonly expected: string;
      readonly advice: string;
    };

const run = ([program = "", ...words]: readonly string[]): SpawnSyncReturns<string> =>
  spawnSync(program, words, { encoding: "utf8", timeout: TIMEOUT_MS, maxBuffer: 2 ** 26 });

/**
 * Runs `docker compose config`, which needs no daemon.
 *
 * @param hasReferences - whether the files have `include` or `extends`, which the first one cannot do without
 */
export function merge(paths: readonly string[], hasReferences: boolean): Merged {
  const work = hasReferences ? "resolve include and extends in" : "merge";
  const otherwise = hasReferences ? "" : ` Or check only the first file: --compose ${paths[0]}`;
  const command = COMMANDS.find((words) => run([...words, "version"]).status === 0);
  if (command === undefined)
    return {
      ok: false,
      found: `no Docker Compose that could ${work} ${paths.join(" and ")}`,
      expected: "docker compose or docker-compose in the PATH",
      advice: `Install it. It needs no daemon.${otherwise}`,
    };
  const files = paths.flatMap((path) => ["-f", resolve(path)]);
  // Without .env, no complaint of Compose can quote a secret.
  const reply = run([...command, "--env-file", devNull, ...files, "config", ...AS_WRITTEN]);
  if (reply.status === 0) return { ok: true, text: reply.stdout };
  const complaint = reply.error?.message ?? reply.stderr.trim().split("\n").at(-1);
  return {
    ok: false,
    found: `${command.join(" ")} config failed (${complaint})`,
    expected: `a merge of ${paths.join(" and ")}`,
    advice: /unknown flag/.test(reply.stderr) ? "Update Docker Compose." : "Correct the files.",
  };
}
