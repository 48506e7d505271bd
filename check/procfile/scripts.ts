import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { folderAt } from "./folders.js";
import { scriptAt, workspacesOf } from "./packages.js";
import { LineError, type Warn } from "./words.js";

/** What npm, yarn or pnpm would run. */
interface Script {
  readonly command: string;
  readonly args: readonly string[];
  readonly directory: string;
}

type Meaning = "folder" | "workspace" | "all-workspaces" | "no-hooks" | "harmless";

/** The patterns match the tool and its option, because `-w` means something else to pnpm. */
const OPTIONS: readonly (readonly [pattern: RegExp, meaning: Meaning, takesValue: boolean])[] = [
  [/^(?:p?npm (?:--prefix|-C)|pnpm --dir|yarn --cwd)$/, "folder", true],
  [/^(?:npm (?:--workspace|-w)|pnpm (?:--filter|-F)|yarn workspace)$/, "workspace", true],
  [/^npm (?:--workspaces|--?ws)$/, "all-workspaces", false],
  [/^\w+ --ignore-scripts$/, "no-hooks", false],
  [/^\w+ --(?:loglevel|reporter|cache|logs-dir|logs-max|registry)$/, "harmless", true],
  [
    /^\w+ (?:-[sq]|--(?:silent|quiet|verbose|if-present|offline|foreground-scripts))$/,
    "harmless",
    false,
  ],
  [/^\w+ --(?:no-)?(?:color|progress|audit|fund|update-notifier)$/, "harmless", false],
];

interface Call {
  name?: string;
  readonly args: string[];
  readonly options: { readonly meaning: Meaning; readonly value: string }[];
}

/** Finds the script that the words after npm, yarn or pnpm name. @throws LineError if there is none */
export function scriptOf(tool: string, words: readonly string[], from: string, warn: Warn): Script {
  const call = callOf(tool, words, warn);
  const { name = "", args } = call;
  const directory = packageOf(call, from, warn);
  const file = join(directory, "package.json");
  const fallback = name === "start" && existsSync(file) ? "node server.js" : undefined;
  const command = scriptAt(directory, name) ?? fallback;
  if (command === undefined) {
    const found = `no script "${name}" in ${relative(".", file)}`;
    throw new LineError(found, "one that starts the server", "Correct it, or write node FILE.");
  }
  if (scriptAt(directory, `pre${name}`) && valuesOf(call, "no-hooks").length === 0) {
    const advice = "If the server needs it, run it before the check.";
    warn(new LineError(`the script pre${name}, which is not run`, `only ${name}`, advice));
  }
  return { command, args, directory };
}

const valuesOf = ({ options }: Call, wanted: Meaning): string[] =>
  options.filter(({ meaning }) => meaning === wanted).map(({ value }) => value);

/** npm takes options up to `--`, but yarn and pnpm only up to the script's name. */
function callOf(tool: string, words: readonly string[], warn: Warn): Call {
  const call: Call = { args: [], options: [] };
  const rest = [...words];
  let hasRun = false;
  for (let word = rest.shift(); word !== undefined && word !== "--"; word = rest.shift()) {
    if (tool !== "npm" && call.name !== undefined) return { ...call, args: [word, ...rest] };
    const [option = "", attached] = word.split(/=(.*)/s);
    const [, meaning, takesValue] = OPTIONS.find(([each]) => each.test(`${tool} ${option}`)) ?? [];
    if (meaning !== undefined) {
      const value = attached ?? (takesValue ? rest.shift() : "");
      if (value === undefined)
        throw new LineError(`nothing after ${option}`, "its value", "Add it.");
      if (takesValue || value !== "false") call.options.push({ meaning, value });
    } else if (call.name !== undefined) {
      // Procfiles that were written for Orrery 0.4 rely on getting such an option.
      if (word.startsWith("-")) warn(strayOption(option));
      call.args.push(word);
    } else if (word.startsWith("-")) {
      const found = `the option ${option} of ${tool}`;
      // yarn and pnpm have more ways to choose a package, so another server might run.
      if (tool !== "npm")
        throw new LineError(found, "a script", "Remove it, or write cd FOLDER && node FILE.");
      warn(new LineError(found, "a script", "It has no effect here."));
    } else if (!hasRun && /^run(?:-script)?$/.test(word)) hasRun = true;
    else call.name = word;
  }
  const name = call.name ?? rest.shift() ?? "";
  return { ...call, name, args: [...call.args, ...rest] };
}

const strayOption = (option: string): LineError =>
  new LineError(
    `the option ${option}, which npm would not pass on`,
    "the server's options after --",
    "Here the server gets it. Put -- before it, or remove it.",
  );

function packageOf(call: Call, from: string, warn: Warn): string {
  const root = folderAt(from, valuesOf(call, "folder").at(-1) ?? ".");
  const selectors = valuesOf(call, "workspace");
  if (selectors.length === 0 && valuesOf(call, "all-workspaces").length === 0) return root;
  const chosen = (selectors.length > 0 ? selectors : ["."]).flatMap((each) =>
    workspacesOf(root, each),
  );
  // npm runs them in turn, and a server does not end.
  const [first = chosen[0], second] = chosen.filter((each) => scriptAt(each, call.name ?? ""));
  if (first === undefined) {
    const found = ["no workspace", ...selectors].join(" ");
    throw new LineError(
      found,
      "the name or path of one",
      "Correct it, or write cd FOLDER && COMMAND.",
    );
  }
  if (second !== undefined) {
    const advice = `Only ${relative(root, first)} runs. Give each server its own Procfile entry.`;
    warn(new LineError("several workspaces", "one", advice));
  }
  return first;
}
