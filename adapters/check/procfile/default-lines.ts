/** How a project without a Procfile starts, much as Heroku's buildpacks decide it. */
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { textAt } from "./folders.js";
import { servesOnlyPages } from "./wrappers.js";

/** By the file that marks a kind of project: its command, or undefined if the file does not tell. */
const COMMANDS: Readonly<Record<string, (text: string, folder: string) => string | undefined>> = {
  "manage.py": () => "python3 manage.py runserver --noreload $PORT",
  "config.ru": (_, folder) =>
    existsSync(join(folder, "bin/rails")) ? "ruby bin/rails server -p $PORT" : "rackup -p $PORT",
  "go.mod": (_, folder) =>
    readdirSync(folder).some(
      (name) => name.endsWith(".go") && /^package main\b/m.test(textAt(join(folder, name))),
    )
      ? "go run ."
      : undefined,
  "pom.xml": (_, folder) => {
    const jar =
      existsSync(join(folder, "target")) &&
      readdirSync(join(folder, "target")).find((name) =>
        /^[\w.-]+(?<!-sources|-javadoc|-tests)\.jar$/.test(name),
      );
    // The optimizing compiler would take most of the CPU time of a short run.
    return `java -XX:TieredStopAtLevel=1 -jar target/${jar || "*.jar"}`;
  },
  "index.php": () => "php -S 0.0.0.0:$PORT",
  // Last, because the other kinds often have one for their assets.
  "package.json": (text, folder) => {
    if (/"start"\s*:/.test(text)) return "npm start";
    const main = [
      /"main"\s*:\s*"([\w./-]+)"/.exec(text)?.[1],
      "server.js",
      "app.js",
      "index.js",
    ].find((name) => name && existsSync(join(folder, name)));
    if (main) return `node ${main}`;
    const dev = /"dev"\s*:\s*"((?:\\.|[^"\\])*)"/.exec(text)?.[1];
    return dev === undefined || servesOnlyPages(dev) ? undefined : "npm run dev";
  },
};

export const START_FILES: readonly string[] = Object.keys(COMMANDS);

function defaultCommandOf(path: string): string | undefined {
  const name = basename(path);
  return START_FILES.includes(name) && existsSync(path)
    ? COMMANDS[name]?.(textAt(path), dirname(path))
    : undefined;
}

/** The command of the first such file in a folder. */
export const defaultCommandIn = (folder: string): string | undefined =>
  START_FILES.map((name) => defaultCommandOf(join(folder, name))).find(Boolean);

/** The text of the Procfile for which such a file stands; undefined for any other file. */
export function defaultLineOf(path: string): string | undefined {
  const command = defaultCommandOf(path);
  return command && `web: ${command}`;
}
