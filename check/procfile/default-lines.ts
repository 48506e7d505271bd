/** How a project without a Procfile starts, much as Heroku's buildpacks decide it. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { textAt } from "./folders.js";
import { servesOnlyPages } from "./wrappers.js";

/** The usual names of the server among the commands of a Go module. */
const SERVER = /^(?:server|api|web|app|http)$/;
/** Where `fastapi run` looks for an application, and the usual place in a layout with `src`. */
const FASTAPI_MODULES = ["main", "app", "api", "app/main", "app/app", "app/api", "src/main"];
/** Where `flask run` looks for one. */
const FLASK_FILES = ["wsgi.py", "app.py", "wsgi/__init__.py", "app/__init__.py"];

function namesIn(folder: string): string[] {
  return statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(folder) : [];
}

function isMain(...parts: readonly string[]): boolean {
  const folder = join(...parts);
  return namesIn(folder).some(
    (name) => name.endsWith(".go") && /^package main\b/m.test(textAt(join(folder, name))),
  );
}

function javaCommand(folder: string, output: string): string {
  const jar = namesIn(join(folder, output)).find((name) =>
    /^[\w.-]+(?<!-sources|-javadoc|-tests|-plain)\.jar$/.test(name),
  );
  // The optimizing compiler would take most of the CPU time of a short run.
  return `java -XX:TieredStopAtLevel=1 -jar ${output}/${jar ?? "*.jar"}`;
}

/** Only Spring Boot makes a jar that runs by itself. */
function gradleCommand(text: string, folder: string): string | undefined {
  return /springframework\.boot|spring[.-]boot/.test(text)
    ? javaCommand(folder, "build/libs")
    : undefined;
}

/** The development servers of FastAPI and Flask, if the application is where their own commands look for it. */
function pythonCommand(_: string, folder: string): string | undefined {
  const textOf = (name: string): string => textAt(join(folder, name));
  for (const module of FASTAPI_MODULES) {
    const name = /^(\w+)(?: *: *\w+)? *= *(?:fastapi\.)?FastAPI\(/m.exec(
      textOf(`${module}.py`),
    )?.[1];
    if (name !== undefined)
      return `python3 -m uvicorn ${module.replace("/", ".")}:${name} --port $PORT`;
  }
  const isFlask =
    [".flaskenv", ".env"].some((name) => /^(?:export +)?FLASK_APP=/m.test(textOf(name))) ||
    FLASK_FILES.some((name) => /\bFlask\(|\bcreate_app\(/.test(textOf(name)));
  return isFlask ? "python3 -m flask run --no-reload --port $PORT" : undefined;
}

/** By the file that marks a kind of project: its command, or undefined if the file does not tell. */
const COMMANDS: Readonly<Record<string, (text: string, folder: string) => string | undefined>> = {
  "manage.py": () => "python3 manage.py runserver --noreload $PORT",
  "config.ru": (_, folder) =>
    existsSync(join(folder, "bin/rails")) ? "ruby bin/rails server -p $PORT" : "rackup -p $PORT",
  "go.mod": (_, folder) => {
    const commands = namesIn(join(folder, "cmd")).filter((name) => isMain(folder, "cmd", name));
    const servers = commands.length === 1 ? commands : commands.filter((name) => SERVER.test(name));
    if (isMain(folder)) return "go run .";
    return servers.length === 1 ? `go run ./cmd/${servers[0]}` : undefined;
  },
  "pom.xml": (_, folder) => javaCommand(folder, "target"),
  "build.gradle": gradleCommand,
  "build.gradle.kts": gradleCommand,
  "Cargo.toml": (text, folder) => {
    const name = /^\[package\][^[]*?^name *= *"([\w-]+)"/m.exec(text)?.[1];
    if (name === undefined || !existsSync(join(folder, "src/main.rs"))) return undefined;
    const debug = `target/debug/${name}`;
    const release = `target/release/${name}`;
    return existsSync(join(folder, debug)) && !existsSync(join(folder, release)) ? debug : release;
  },
  "requirements.txt": pythonCommand,
  "pyproject.toml": pythonCommand,
  Pipfile: pythonCommand,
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
