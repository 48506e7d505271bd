/** The commands with which frameworks make their tables. Each run begins with empty databases. */

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { quoteWord } from "../../core/models/shell/index.js";
import { readText } from "../../sim/scenario/index.js";
import { defaultLineOf, type Entries } from "../procfile/index.js";
import { filesIn, orNothing } from "./files.js";

/** A file that marks a framework or a tool, and its command. */
type Migration = readonly [file: string, command: string];

/** The servers of these frameworks never migrate by themselves, so the command is added before the first start. */
const ALWAYS_NEEDED: readonly Migration[] = [
  ["manage.py", "python3 manage.py migrate --noinput"],
  ["db/migrate", "ruby bin/rails db:migrate"],
];

/** A server may call these tools itself, so they are tried only after a table was missed. */
const TOOLS: readonly Migration[] = [
  ["artisan", "php artisan migrate --force"],
  ["alembic.ini", "alembic upgrade head"],
  ["migrations/alembic.ini", "flask db upgrade"],
  ["prisma/migrations", "npx prisma migrate deploy"],
  ["knexfile.js", "npx knex migrate:latest"],
  [".sequelizerc", "npx sequelize-cli db:migrate"],
];

/** Such as `migrate`, `db:migrate` and `migration:run`, but no script that creates or reverts a migration. */
const SCRIPT = /^(?:\w+[:-])?migrat(?:e|ions?)(?:[:-](?:run|up|latest|deploy))?$/;

/** It fails if the user exists, or if the project's own model of a user has further fields. */
const SUPERUSER =
  "sh -c 'DJANGO_SUPERUSER_USERNAME=tester DJANGO_SUPERUSER_EMAIL=tester@example.com DJANGO_SUPERUSER_PASSWORD=tester python3 manage.py createsuperuser --noinput || true'";

/** Few projects of Django have a sign-up. The account costs one more start, so only a project with a login gets it. */
function needsUser(folder: string): boolean {
  const guard =
    /login_?required|permission_?required|IsAuthenticated|LOGIN_URL|admin\.site\.register|@admin\.register/i;
  for (const { text } of filesIn(folder, /\.py$/)) if (guard.test(text)) return true;
  return false;
}

function migrationIn(folder: string, table: readonly Migration[]): string | undefined {
  const [file, command] = table.find(([name]) => existsSync(join(folder, name))) ?? [];
  return file === "manage.py" && needsUser(folder) ? `${command} && ${SUPERUSER}` : command;
}

/** Prisma's `migrate dev` asks questions, and may reset the database. */
function scriptIn(folder: string): string | undefined {
  const text = readText(join(folder, "package.json"));
  const scripts = Object(text.ok && orNothing(() => JSON.parse(text.value).scripts));
  const name = Object.keys(scripts).find(
    (each) => SCRIPT.test(each) && !/migrate dev/.test(scripts[each]),
  );
  return name && `npm run ${quoteWord(name)}`;
}

const folderOf = (path: string, entries?: Entries): string =>
  join(dirname(path), entries?.servers[0]?.folder ?? "");

/** The usual command that makes the project's tables; undefined if there is none, or if its own start may do that. */
export function migrationFor(procfile: string): string | undefined {
  const read = readText(procfile);
  const isOwn =
    defaultLineOf(procfile) === undefined &&
    read.ok &&
    /^release\s*:|migrate|\.sh\b/m.test(read.value);
  return isOwn ? undefined : migrationIn(dirname(procfile), ALWAYS_NEEDED);
}

/** `migrationFor` a Compose file or a Dockerfile. */
export function migrationForEntries(path: string, entries: Entries): string | undefined {
  const isOwn = [...entries.servers, ...entries.jobs].some(({ command = "" }) =>
    /migrate|db:prepare/.test(command),
  );
  return isOwn ? undefined : migrationIn(folderOf(path, entries), ALWAYS_NEEDED);
}

/**
 * The command that the project's files suggest, for a service that has missed a table.
 *
 * @param entries - those of a Compose file or a Dockerfile
 */
export function migrationOnDemand(path: string, entries?: Entries): string | undefined {
  const folder = folderOf(path, entries);
  return migrationIn(folder, ALWAYS_NEEDED) ?? scriptIn(folder) ?? migrationIn(folder, TOOLS);
}
