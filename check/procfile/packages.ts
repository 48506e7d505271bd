import { join, normalize, relative, resolve } from "node:path";
import { parse } from "yaml";
import { foldersBelow, textAt } from "./folders.js";
import { LineError } from "./words.js";

/** A missing file has no keys. @throws LineError if it is malformed */
function keysAt(path: string): Record<string, unknown> {
  const text = textAt(path) || "{}";
  const format = path.endsWith(".json") ? "JSON" : "YAML";
  try {
    return Object(format === "JSON" ? JSON.parse(text) : parse(text));
  } catch {
    throw new LineError(`a syntax error in ${relative(".", path)}`, format, "Correct it.");
  }
}

/** The command of a script in the package.json of a folder. */
export function scriptAt(folder: string, name: string): string | undefined {
  const script: unknown = Object(keysAt(join(folder, "package.json")).scripts)[name];
  return typeof script === "string" ? script : undefined;
}

/** The folders of the workspaces that have this name, or lie at or below this path, in npm's order. */
export function workspacesOf(root: string, selector: string): string[] {
  const declared = keysAt(join(root, "package.json")).workspaces;
  const patterns = [
    keysAt(join(root, "pnpm-workspace.yaml")).packages ??
      Object(declared).packages ??
      declared ??
      [],
  ]
    .flat()
    .map(String);
  const packages = [...foldersBelow(root)].filter((each) => textAt(join(each, "package.json")));
  const matching = (pattern: string): string[] =>
    packages.filter((each) => globOf(pattern).test(relative(root, each)));
  const excluded = patterns.flatMap((each) =>
    each.startsWith("!") ? matching(each.slice(1)) : [],
  );
  const all = [...new Set(patterns.flatMap(matching))].filter((each) => !excluded.includes(each));
  const nameOf = (folder: string): string => String(keysAt(join(folder, "package.json")).name);
  const chosen = all.filter(
    (each) => nameOf(each) === selector || `${each}/`.startsWith(`${resolve(root, selector)}/`),
  );
  // pnpm also finds a package without its scope.
  return chosen.length > 0 ? chosen : all.filter((each) => nameOf(each).endsWith(`/${selector}`));
}

function globOf(pattern: string): RegExp {
  const source = normalize(pattern)
    .replace(/\/$/, "")
    .replace(/[^\w/*]/g, "\\$&")
    .replace(/\*+/g, (stars) => (stars === "*" ? "[^/]*" : ".*"));
  return new RegExp(`^${source}$`);
}
