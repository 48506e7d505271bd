/** The installed databases that stand for the images of a Compose file. */
import { existsSync, readdirSync } from "node:fs";
import { join, posix, relative } from "node:path";
import { quoteWord } from "../../core/models/shell/index.js";
import { urlOf } from "../procfile/index.js";
import type { Container } from "./container-entry.js";
import { orNothing } from "./files.js";

const IMAGES = [
  ["postgres", /postgres|postgis|pgvector|timescale/],
  ["mysql", /mysql|mariadb|percona/],
  ["mongodb", /mongo/],
  ["redis", /redis|valkey|keydb|dragonfly/],
] as const;

type Kind = (typeof IMAGES)[number][0];

/** The official images run the scripts of this folder at their first start. */
const INIT = "/docker-entrypoint-initdb.d";

export const kindOfImage = (image: string): Kind | undefined =>
  IMAGES.find(([, pattern]) => pattern.test(image.replace(/[@:][^/]*$/, "")))?.[0];

/** The user and the database that the image would create. */
function accountOf(kind: Kind, { environment }: Container): { user?: string; name?: string } {
  const named = (pattern: RegExp): string | undefined =>
    Object.entries(environment).find(([name, value]) => value && pattern.test(name))?.[1];
  if (kind === "postgres") {
    const user = named(/^POSTGRES(?:QL)?_USER(?:NAME)?$/) ?? "postgres";
    return { user, name: named(/^POSTGRES(?:QL)?_(?:DB|DATABASE)$/) ?? user };
  }
  const name = named(/^(?:MYSQL|MARIADB)_DATABASE$/);
  return kind === "mysql" && name !== undefined ? { name } : {};
}

/** The value of `--database`. */
export const databaseOf = (kind: Kind, container: Container): string =>
  urlOf(kind, { host: container.name, ...accountOf(kind, container) });

/** The absolute paths of the scripts that the image would run, in its order. */
export function initScriptsOf({ places }: Container): string[] {
  const scripts = places
    .filter(({ isGuess }) => !isGuess)
    .flatMap(({ inner, outer }) =>
      inner === INIT
        ? (orNothing(() => readdirSync(outer)) ?? []).map(
            (name) => [name, join(outer, name)] as const,
          )
        : posix.dirname(inner) === INIT && existsSync(outer)
          ? [[posix.basename(inner), outer] as const]
          : [],
    );
  return scripts
    .filter(([name]) => /\.(?:sql|sh|js)(?:\.\w+)?$/.test(name))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, path]) => path);
}

/**
 * The words that send a file of SQL to the database; undefined for any other script. Each host of the application sends it, so an
 * error such as "already exists" must not end the command.
 */
export function initCommandOf(
  kind: Kind,
  container: Container,
  script: string,
  root: string,
): string | undefined {
  if (!script.endsWith(".sql")) return undefined;
  const { user = "", name } = accountOf(kind, container);
  const path = quoteWord(relative(root, script));
  if (kind === "postgres") return `psql -qX -h 127.0.0.1 -U "${user}" -d "${name}" -f ${path}`;
  if (kind !== "mysql") return undefined;
  return `mariadb --no-defaults --skip-ssl --force -h 127.0.0.1 ${name ? `"${name}" ` : ""}< ${path}`;
}
