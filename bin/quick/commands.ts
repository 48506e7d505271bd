/**
 * The commands that start from a script with a code cache. A user's module would import a second copy of Orrery, and a script
 * has no `import()`, so these must load nothing late.
 */
const WHOLE: readonly string[] = ["bugs", "lint", "samples"];

/** Of these, only the help is that simple. */
const HELP_ONLY: readonly string[] = ["check", "explain", "init", "plan", "run"];

/** The commands that the scripts contain. */
export const QUICK_COMMANDS: readonly string[] = [...WHOLE, ...HELP_ONLY];

/**
 * These have a script of their own. A script evaluates all that any of its commands uses of a folder, and its cache describes every
 * function in it, so sharing one costs time. But each script adds to the package and to the time of a build.
 */
const ALONE: readonly string[] = ["lint", "run"];

/** The place in `dist` of the script that contains a command. */
export function scriptOf(command: string): string {
  return `chunks/quick${ALONE.includes(command) ? `-${command}` : ""}.js`;
}

/** Returns the name of the cache for a command line; null if no script can run it. */
export function quickCommand(words: readonly string[]): string | null {
  const [first = "", second] = words;
  const isHelp = (word = ""): boolean => word === "--help" || word === "-h";
  if (words.length === 0) return "help";
  if (words.length === 1 && (isHelp(first) || first === "--version")) return "help";
  const asksForHelp = words.length === 2 && isHelp(second) && HELP_ONLY.includes(first);
  return asksForHelp || WHOLE.includes(first) ? first : null;
}
