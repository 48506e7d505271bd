/** What the errors of `go build` say about the packages of a program. */
import { readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { BuildError, type Mistake, type Package } from "./toolchain.js";

const MISTAKES_MAX = 5;

function mistakesIn(errors: string, folder: string): Mistake[] {
  const found = [...errors.matchAll(/^(\S.*?)_?\.go:(\d+)(?::(\d+))?: (.*(?:\n\t.*)*)/gm)];
  return found.slice(0, MISTAKES_MAX).map(([, name, line, column = 1, text = ""]) => {
    const file = relative(".", resolve(folder, `${name}.go`)).replace(/.*\.orrery[/\\]/, "");
    return {
      position: { file, line: Number(line), column: Number(column) },
      text: text.replace(/\s+/g, " "),
    };
  });
}

/** The packages that do not compile, and those in which they miss a name. */
export function blamedIn(errors: string, packages: readonly Package[]): Package[] {
  const named = (path: string): Package[] => packages.filter((each) => each.ImportPath === path);
  const empty = errors.match(/\S+(?=: build constraints exclude all Go files)/g) ?? [];
  const [, ...reports] = errors.split(/^# /m);
  const failed = reports.flatMap((report) =>
    named(report.slice(0, report.indexOf("\n"))).flatMap((own) => {
      const lacking = new Set(
        report.match(/(?<=undefined(?::| array length| \(type) \*?)\w+(?=\.)/g),
      );
      const imports = (own.Imports ?? []).flatMap(named);
      // An import can have another name than its package.
      const hasAlias = [...lacking].some((name) => imports.every(({ Name }) => Name !== name));
      return [own, ...imports.filter(({ Name = "" }) => hasAlias || lacking.has(Name))];
    }),
  );
  return [...new Set([...empty.flatMap(named), ...failed])].filter(({ Standard }) => !Standard);
}

/** All that these packages import, directly or not. */
export function importsOf(importers: readonly Package[], packages: readonly Package[]): Package[] {
  const paths = new Set(importers.flatMap(({ Imports = [] }) => Imports));
  // Go lists a package after its imports.
  for (const { ImportPath, Imports = [] } of packages.toReversed())
    if (paths.has(ImportPath)) for (const path of Imports) paths.add(path);
  return packages.filter(({ ImportPath }) => paths.has(ImportPath));
}

function usesCgo({ Dir = "", IgnoredGoFiles = [] }: Package): boolean {
  return IgnoredGoFiles.some((name) => /^import "C"/m.test(readFileSync(join(Dir, name), "utf8")));
}

/** The packages through which the program imports one, the nearest first. */
function importersOf(path: string, packages: readonly Package[]): string[] {
  // Go lists a package after its imports, so this ends even if they have a cycle.
  const later = packages.slice(packages.findIndex((each) => each.ImportPath === path) + 1);
  const importer = later.findLast(({ Imports }) => Imports?.includes(path))?.ImportPath;
  return importer === undefined ? [] : [importer, ...importersOf(importer, later)];
}

/** Says why a program does not compile. @param packages - all of the program, for Linux */
export function failureOf(
  errors: string,
  folder: string,
  packages: readonly Package[],
): BuildError {
  const mistakes = mistakesIn(errors, folder);
  const quoted =
    mistakes.length > 0 ? "" : ` Go says: ${errors.replace(/\s+/g, " ").slice(0, 500)}`;
  const blamed = blamedIn(errors, packages);
  const withCgo = blamed.find(usesCgo);
  const foreign = blamed.slice(0, 1).find(({ Module }) => Module !== undefined && !Module.Main);
  const path = (withCgo ?? foreign)?.ImportPath;
  if (path === undefined)
    return new BuildError(
      "that the build fails",
      "a program that compiles",
      `Try it with: GOOS=linux CGO_ENABLED=0 go build.${quoted}`,
      mistakes,
    );
  const importers = importersOf(path, packages).join(", which is imported by ");
  return new BuildError(
    `that the package ${path} ${withCgo ? "needs cgo" : "does not compile for the simulation"}`,
    "pure Go",
    `${importers && `It is imported by ${importers}. `}On Linux, --native builds it as usual and runs that. Elsewhere, run your binary in real time with --exec.${quoted}`,
    mistakes,
  );
}
