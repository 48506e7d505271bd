/** pm2 only keeps a server alive, which the unit of its host does too. */
import { resolve } from "node:path";
import { textAt } from "./folders.js";
import type { Variables } from "./words.js";

const SETTINGS = /\.(?:json5?|ya?ml)$|\.config\.[cm]?js$/;
const WITH_VALUE = /^-(?:[in]|-(?:instances|name|env|only|max-memory-restart))$/;
const PAIR = /["']?(\w+)["']?\s*:\s*(?:"([^"]*)"|'([^']*)'|(\d+))/g;

/** The variables under a key of the first application. They are matched as text, because the file may be code. */
function variablesAt(settings: string, key: string): Variables {
  const blocks = [...settings.matchAll(/\b(env\w*)["']?\s*:\s*\{([^{}]*)\}/g)];
  const block = blocks.find(([, name]) => name === key)?.[2] ?? "";
  return Object.fromEntries(
    [...block.matchAll(PAIR)].map(([, name, double, single, number]) => [
      name,
      double ?? single ?? number,
    ]),
  );
}

/** The command that pm2 would start first; null for other commands. Without a script it is the package's `main`. */
export function withoutPm2(
  name: string,
  words: readonly string[],
  folder: string,
): string[] | null {
  if (!/^pm2(?:-runtime|-dev|-docker)?$/.test(name)) return null;
  const end = words.includes("--") ? words.indexOf("--") : words.length;
  const args = words.slice(end + 1);
  const [target = "ecosystem.config.js"] = words
    .slice(0, end)
    .filter(
      (word, i) =>
        !/^(?:-|(?:start|restart|reload|startOr\w+)$)/.test(word) &&
        !WITH_VALUE.test(words[i - 1] ?? ""),
    );
  if (/^(?:npm|yarn|pnpm)$/.test(target)) return [target, ...args];
  if (!SETTINGS.test(target)) return ["node", target, ...args];
  const settings = textAt(resolve(folder, target));
  const [, script = "."] =
    /\bscript["']?\s*:\s*["']?([\w./-]+\.[cm]?[jt]s|[\w.]*\/[\w./-]+)/.exec(settings) ?? [];
  const mode = words.includes("--env") ? words[words.indexOf("--env") + 1] : undefined;
  const variables = { ...variablesAt(settings, "env"), ...variablesAt(settings, `env_${mode}`) };
  return [...Object.entries(variables).map((entry) => entry.join("=")), "node", script, ...args];
}
