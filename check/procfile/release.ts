import { basename, resolve } from "node:path";
import { isDatabase } from "../../sim/scenario/index.js";
import { type Command, commandsOf, stepsOf } from "./commands.js";
import { textAt } from "./folders.js";

type Line = Command & { readonly host: string };

/** A migration needs these lines to be up, so they cannot wait for it. On Heroku they would be add-ons. */
export function runsDatabase({ host, file, args }: Line): boolean {
  const script = /\/(?:ba)?sh$/.test(file) ? args.join(" ") : "";
  return isDatabase(host, `${file} ${script}`);
}

const MIGRATION = /\bmigrat(?:e|ions?)\b|\b(?:db|alembic) upgrade\b/;

/** Whether a line has a release, or runs a migration by itself or in a script. */
export function migrates(line: Line): boolean {
  const texts = commandsOf(line).flatMap(({ file, args, directory }) =>
    [file, ...args].map((word) =>
      word.endsWith(".sh") ? textAt(resolve(directory, word)) : basename(word),
    ),
  );
  return line.steps?.some(({ once }) => once) === true || MIGRATION.test(texts.join(" "));
}

/** A Procfile that is not written for Heroku may call a server `release`. */
function isServer({ file, args, engine, environment }: Line, ports: readonly number[]): boolean {
  const numbers = args.flatMap((word) => word.match(/\d+$/) ?? []);
  if (numbers.some((each) => each === environment.PORT || ports.includes(Number(each))))
    return true;
  return engine === undefined && args.length === 0 && textAt(file).includes(".listen(");
}

/** Turns the line `release` into the first steps of the application's lines, because each has its own disk. */
export function withRelease<T extends Line>(lines: T[], ports: readonly number[] = []): T[] {
  const release = lines.find(({ host }) => host === "release");
  const others = lines.filter((line) => line !== release);
  if (release === undefined || others.length === 0 || isServer(release, ports)) return lines;
  return precededBy(release, others);
}

/** Lets the application's lines run a command until it has succeeded once. */
export function precededBy<T extends Line>(command: Line, lines: T[]): T[] {
  const first = stepsOf(command).map((step) => ({ ...step, once: true }));
  return lines.map((line) =>
    runsDatabase(line) && !lines.every(runsDatabase)
      ? line
      : { ...line, steps: [...first, ...(line.steps ?? [])] },
  );
}
