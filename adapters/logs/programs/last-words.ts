import { SECOND } from "../../../core/kernel/index.js";
import type { Entry } from "../entry.js";
import type { Context, Said } from "../program.js";
import { quoted, withError } from "./said.js";

/** How long before its end a process may have said why. */
const WORDS_MAX = 10 * SECOND;

const COMPLAINT =
  /error|fail|fatal|panic|emerg|unable|cannot|can't|could not|invalid|unknown|denied|not found|no such|not defined|\bbad\b/i;

/** Words of trouble that does not end a process. */
const SYMPTOM =
  /timed? ?out|too long|refused|reject|\blost\b|cancel|exceed|corrupt|killed|not ready|unhealthy|overloaded|election|vote request|warning/i;

/** Whether an entry reports trouble, by its level or its words. */
export function isComplaint(entry: Entry): boolean {
  const text = quoted(withError(entry));
  return (
    /^(?:warning|error|fatal)$/.test(entry.level) || COMPLAINT.test(text) || SYMPTOM.test(text)
  );
}

/** Programs that start the process of a unit under their own name. */
const LAUNCHER = /^(?:(?:ba)?sh|env|docker|podman|rkt|hyperkube|java|node|python[\d.]*|.*\.sh)$/;

/** What the last words of a process show. The first that matches decides. */
const ERRORS: readonly (readonly [error: string, words: RegExp])[] = [
  ["port-in-use", /address already in use/i],
  ["certificate-expired", /certificate has expired(?!.* is before )/i],
  ["out-of-memory", /fatal error: runtime: out of memory|OutOfMemoryError/],
  [
    "settings",
    /swap on is not supported|misconfiguration|unknown (?:flag|option|directive)|unrecognized option|flag provided but not defined|error verifying flags|(?:invalid|bad) (?:\w+ )?(?:configuration|config\b)|syntax error|(?:pars|load|read|validat)\w* (?:\w+ ){0,2}config|config\S* (?:file )?(?:\S+ )?(?:test failed|error|is invalid)|failed to run Kubelet: (?:invalid|unable to load|no client provided)/i,
  ],
];

/** What an error shows, such as `settings`; undefined if it is not known. */
export function errorOf(entry: Entry): string | undefined {
  const text = quoted(withError(entry));
  return ERRORS.find(([, words]) => words.test(text))?.[0];
}

/** The last entries of the process of a unit. The text forms of a journal do not say which unit wrote a line. */
function wordsOf(unit: string, { at }: Entry, context: Context): readonly Entry[] {
  const name = unit.replace(/[@.].*/, "");
  for (const program of [name, `${name}d`, name.replaceAll("-", "_"), name.replace(/-.*/, "")]) {
    const words = program === "systemd" ? [] : context.lastWords({ unit, program });
    if (words.length > 0) return words;
  }
  return context
    .lastWords()
    .filter((one) => one.unit === "" && LAUNCHER.test(one.program) && at - one.at <= SECOND);
}

/** The last complaint of a process before systemd reported that its unit failed. */
export function lastWords(unit: string, failure: Entry, context: Context): Said[] {
  const complaints = wordsOf(unit, failure, context).filter((entry) => {
    const isRecent = entry.boot === failure.boot && Math.abs(failure.at - entry.at) <= WORDS_MAX;
    return (
      isRecent &&
      (/^(?:error|fatal)$/.test(entry.level) || COMPLAINT.test(quoted(withError(entry))))
    );
  });
  // What follows a fatal error, or one that is known, only reports its effects.
  const entry =
    complaints.findLast(({ level }) => level === "fatal") ??
    complaints.findLast((one) => failure.at - one.at <= SECOND && errorOf(one) !== undefined) ??
    complaints.at(-1);
  if (entry === undefined || context.memory.get(unit) === entry.line) return [];
  context.memory.set(unit, entry.line);
  const data = { unit, message: quoted(withError(entry)), error: errorOf(entry) ?? "" };
  return [{ kind: "host.last-words", data, at: Math.min(failure.at, entry.at), entry }];
}
