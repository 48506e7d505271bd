/** Orrery passes no variable of the user's shell on, because a reproduction would then depend on the machine. */
import { filesIn } from "./files.js";

const SOURCE =
  /\.(?:[cm]?[jt]s|py|java|kt|go|php|rb|cs|rs|prisma|properties)$|^(?:application|database)\.ya?ml$/;
/** Such as `process.env.A`, `os.environ["A"]`, `os.Getenv("A")`, `config("A")` or `${A}`. */
const READ = /(?:(?:env\w*|config)(?:(?:\.|::)\w+)?[[(]\s*["'`]|\benv\.|\$\{)([A-Za-z_]\w*)/gi;
/** Such as `const { A, B } = process.env`. */
const DESTRUCTURED = /\{([^{}]{1,2000})\}\s*=\s*process\.env\b/g;
/** A field of pydantic's settings reads the variable of its name, in any case. */
const FIELD = /^ +(\w+): /gm;
/** Any shell has these, so they are no settings of the project. */
const OF_SHELL =
  /^(?:_|PATH|HOME|USER(?:NAME)?|LOGNAME|SHELL|(?:OLD)?PWD|TERM|TMP(?:DIR)?|TEMP|LANG(?:UAGE)?|TZ|HOSTNAME|MAIL|EDITOR|DISPLAY|CI|(?:NO|FORCE)_COLOR|VIRTUAL_ENV|(?:LC|XDG|SSH)_\w+)$/;

function namesIn(text: string): string[] {
  const firsts = (pattern: RegExp): string[] =>
    [...text.matchAll(pattern)].map(([, found = ""]) => found);
  return [
    ...firsts(READ),
    ...firsts(DESTRUCTURED).flatMap((list) => list.match(/\w+/g) ?? []),
    ...(text.includes("BaseSettings") ? firsts(FIELD).map((name) => name.toUpperCase()) : []),
  ];
}

/** The names of the shell's variables that the project's source code reads, in alphabetical order. */
export function shellVariablesIn(folder: string, shell: NodeJS.ProcessEnv = process.env): string[] {
  const read = new Set([...filesIn(folder, SOURCE)].flatMap(({ text }) => namesIn(text)));
  return Object.keys(shell)
    .filter((name) => read.has(name) && /^[A-Z]/.test(name) && !OF_SHELL.test(name))
    .sort();
}
