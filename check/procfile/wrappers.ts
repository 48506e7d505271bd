import { join } from "node:path";
import { textAt } from "./folders.js";
import { LineError, wordsOf } from "./words.js";

/** Tools that start a server again when its source changes. No source changes in a run. */
const WATCHER = /^(?:nodemon|node-dev|ts-node-dev|tsnd)$/;
const WITH_VALUE =
  /^-(?:[weid]|-(?:watch|ext|ignore|ignore-watch|include|exclude|delay|signal|debounce|interval))$/;
const WITHOUT_VALUE =
  /^-(?:[qLT]|-(?:respawn|transpile-?[oO]nly|quiet|legacy-watch|poll|no-notify|no-deps|exit-child|clear|clear-screen|rs|files|pretty))$/;

/** Tools that compile and then start a child process, and what they build. */
const COMPILERS: readonly (readonly [pattern: RegExp, advice: string])[] = [
  [/^nest start$/, "Run nest build first, and write node dist/main.js."],
  [
    /^next dev$/,
    'Run next build with output: "standalone" first, and write node .next/standalone/server.js.',
  ],
];

const FOR_BROWSERS =
  /(?<![\w./-])(?:vite|react-scripts|craco|vue-cli-service|ng serve|webpack(?:-dev-server)?|parcel|http-server|live-server|serve -s|gulp|tailwindcss)(?![\w./-]| build)/;

/** Whether a command builds or serves the files for a browser, and so starts no service that stores anything. */
export const servesOnlyPages = (command: string): boolean =>
  FOR_BROWSERS.test(command) && !/\b(?:node|nodemon|tsx|ts-node)\s/.test(command);

/** `servesOnlyPages` for a command that may call a script of the folder's package.json. */
export function startsOnlyPages(command: string, folder: string): boolean {
  const called = [...command.matchAll(/\b(?:npm|yarn|pnpm) +(?:run +)?([\w:-]+)/g)].at(-1)?.[1];
  const pattern = new RegExp(`"${called}"\\s*:\\s*"((?:\\\\.|[^"\\\\])*)"`);
  return servesOnlyPages(pattern.exec(textAt(join(folder, "package.json")))?.[1] ?? command);
}

const VALUE = String.raw`(?:'[^']*'|"[^"]*"|[^\s'";]+)`;
/** They change the text, because a command for a real shell is not split into words. */
const FOR_DEVELOPMENT: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [new RegExp(`\\s--reload(?:-[\\w-]+[= ]${VALUE})?(?![\\w=-])`, "g"), ""],
  [/(?<=manage\.py +runserver)(?=\s|$)(?!.*--noreload)/g, " --noreload"],
  [/(?<=\bflask(?: +[^\s;&]+){0,4}? +run)(?=\s|$)/g, " --no-reload"],
  [/\bfastapi dev\b/g, "fastapi run"],
  [/\bwatchmedo auto-restart\s.*?\s--\s+/g, ""],
  // The user has activated the environment, and these tools would install into it.
  [/\b(?:poetry|uv|pipenv|pdm) run(?: --[\w-]+)* +/g, ""],
  // Debian has no `python`, and this machine may have another version than the image.
  [/(?<=^|[\s;&])python(?:3\.\d+)?(?=\s)/g, "python3"],
];

/** A command that was written for development or for a container, as it runs here. */
export const withoutReloading = (command: string): string =>
  FOR_DEVELOPMENT.reduce((text, [pattern, plain]) => text.replace(pattern, plain), command);

/** Without a program, nodemon takes the command of its settings, or else the package's `main`. */
function defaultOfNodemon(folder: string): string[] {
  const settings = ["nodemon.json", "package.json"].map((name) => textAt(join(folder, name)));
  const command = /"exec"\s*:\s*"([^"\\]*)"/.exec(settings.join())?.[1];
  return wordsOf(command ?? "node .", {});
}

/** The command that a tool for development would start; null for other commands. @throws LineError if it must be built first */
export function unwrapped(name: string, words: readonly string[], folder: string): string[] | null {
  const call = [name, ...words.slice(0, 1)].join(" ");
  const [, advice] = COMPILERS.find(([pattern]) => pattern.test(call)) ?? [];
  if (advice !== undefined)
    throw new LineError(`${call}, which compiles the server`, "the built server", advice);
  if (call !== "tsx watch" && !WATCHER.test(name)) return null;
  const rest = words.slice(name === "tsx" ? 1 : 0);
  const kept: string[] = [];
  let runner = ["node"];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [option = "", attached] = word.split(/=(.*)/s);
    if (name === "nodemon" && /^(?:-x|--exec)$/.test(option))
      runner = wordsOf(attached ?? rest.shift() ?? "", {});
    else if (kept.some((each) => !each.startsWith("-"))) kept.push(word);
    else if (WITH_VALUE.test(option)) {
      // The last word is the program.
      if (attached === undefined && (rest.length > 1 || runner.length > 1)) rest.shift();
    } else if (word !== "--" && !WITHOUT_VALUE.test(option)) kept.push(word);
  }
  const lacksProgram = runner.join() === "node" && kept.every((word) => word.startsWith("-"));
  return name === "nodemon" && lacksProgram ? defaultOfNodemon(folder) : [...runner, ...kept];
}
