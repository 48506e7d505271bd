import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { readText } from "../../../sim/scenario/index.js";
import { DEFAULT_NAMES } from "../compose/index.js";
import {
  defaultLineOf,
  type Entries,
  exampleFor,
  foldersAbove,
  START_FILES,
} from "../procfile/index.js";
import { filesIn } from "./files.js";

export const composeFileIn = (folder: string): string | undefined =>
  DEFAULT_NAMES.map((name) => join(folder, name)).find((path) => existsSync(path));

/** A file such as `package.json`, which `--procfile` takes in place of a Procfile. */
export const startFileIn = (folder: string): string | undefined =>
  [...START_FILES, "public/index.php"]
    .map((name) => join(folder, name))
    .find((path) => defaultLineOf(path) !== undefined);

/** Whether the package in a folder has dependencies, but nobody has installed them here. Its image would have them. */
export function lacksPackages(folder: string): boolean {
  const text = readText(join(folder, "package.json"));
  return (
    text.ok &&
    /"dependencies"\s*:\s*\{\s*"/.test(text.value) &&
    !foldersAbove(folder).some((each) => existsSync(join(each, "node_modules")))
  );
}

/** Frameworks read these files by themselves, and the example's values would replace theirs. */
const OWN_SETTINGS = [".env.local", ".env.development", ".env.development.local"];

/** The example that stands for a missing `.env` beside a Procfile. */
export const exampleBeside = (procfile: string): string | undefined =>
  OWN_SETTINGS.some((name) => existsSync(join(dirname(procfile), name)))
    ? undefined
    : exampleFor(join(dirname(procfile), ".env"));

/** How frameworks make their tables, by the file that marks each. */
const MIGRATIONS: readonly (readonly [file: string, command: string])[] = [
  ["manage.py", "python3 manage.py migrate --noinput"],
  ["db/migrate", "ruby bin/rails db:migrate"],
];

/** The usual command that makes the project's tables; undefined if there is none, or if its own start may do that. */
export function migrationFor(procfile: string): string | undefined {
  const read = readText(procfile);
  const isOwn =
    defaultLineOf(procfile) === undefined &&
    read.ok &&
    /^release\s*:|migrate|\.sh\b/m.test(read.value);
  return isOwn ? undefined : migrationIn(dirname(procfile));
}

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

/** `migrationFor` a Compose file or a Dockerfile. */
export function migrationForEntries(path: string, { servers, jobs }: Entries): string | undefined {
  const isOwn = [...servers, ...jobs].some(({ command = "" }) =>
    /migrate|db:prepare/.test(command),
  );
  return isOwn ? undefined : migrationIn(join(dirname(path), servers[0]?.folder ?? ""));
}

function migrationIn(folder: string): string | undefined {
  const [file, command] = MIGRATIONS.find(([name]) => existsSync(join(folder, name))) ?? [];
  return file === "manage.py" && needsUser(folder) ? `${command} && ${SUPERUSER}` : command;
}
