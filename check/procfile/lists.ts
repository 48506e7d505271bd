import { NeedsShell } from "./words.js";

/** One command of `A && B; C`. */
interface Item {
  readonly text: string;
  /** Whether the next command runs even if this one fails. */
  readonly endsChain: boolean;
}

const TOKEN = /"(?:\\.|[^"\\])*"|'[^']*'|\\.|\$\{[^}]*\}|(?<=^|[\s;&])#.*|&&|./gs;

/** Keywords, and the built-in commands that no executable can stand for. */
const OF_SHELL =
  /^\s*(?:if|for|while|until|case|source|set|unset|eval|trap|ulimit|umask|wait|command|exit|[.:!{]|\[\[)(?:\s|$)/;

/** Cuts a line at each `&&` and `;`. @throws NeedsShell at a compound command */
export function listOf(line: string): Item[] {
  const items: Item[] = [];
  let text = "";
  for (const [token] of line.matchAll(TOKEN)) {
    if (token === "&&" || token === ";") {
      items.push({ text, endsChain: token === ";" });
      text = "";
    } else text += token;
  }
  if (!/^\s*(?:#|$)/.test(text) || !items.at(-1)?.endsChain) items.push({ text, endsChain: true });
  if (items.some((item) => OF_SHELL.test(item.text))) throw new NeedsShell();
  return items;
}

const BUILDS = [
  /^(?:tsc|tsc-alias|tsup|babel|swc|esbuild|webpack|rollup|prisma generate)(?: |$)/,
  /^(?:go|cargo|nest|next|nuxt|vite) build(?: |$)/,
  /^(?:npm|yarn|pnpm) (?:run )?(?:build|compile|tsc)(?:[ :-]|$)/,
  /^(?:npm|yarn|pnpm|pip3?|bundle|composer) (?:install|ci|i)(?: |$)/,
  /^(?:yarn|make(?: all| build)?)$/,
  // Without the build that follows, this would remove the server.
  /^(?:rimraf|rm -rf) (?:\.\/)?(?:dist|build)\/?$/,
];

/** Whether a command only makes the program, which the user does once before a check. */
export function isBuild(words: readonly string[]): boolean {
  const start = words.findIndex((word) => !/^(?:\w+=.*|npx|env|cross-env)$/s.test(word));
  const command = words
    .slice(start)
    .join(" ")
    .replace(/^\S*\//, "");
  return BUILDS.some((pattern) => pattern.test(command));
}
