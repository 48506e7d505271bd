import { isDatabase } from "../../../sim/scenario/index.js";
import { type Command, stepsOf } from "./commands.js";
import { textAt } from "./folders.js";

type Line = Command & { readonly host: string };

/** A migration needs these lines to be up, so they cannot wait for it. On Heroku they would be add-ons. */
function runsDatabase({ host, file, args }: Line): boolean {
  const script = /\/(?:ba)?sh$/.test(file) ? args.join(" ") : "";
  return isDatabase(host, `${file} ${script}`);
}

/** Up to 0.4.0 `release` was a name like any other. */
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
  const first = stepsOf(release).map((step) => ({ ...step, once: true }));
  return others.map((line) =>
    runsDatabase(line) && !others.every(runsDatabase)
      ? line
      : { ...line, steps: [...first, ...(line.steps ?? [])] },
  );
}
