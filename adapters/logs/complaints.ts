import { MINUTE, type Micros } from "../../core/kernel/index.js";
import { errorIn, errorNamed, type Fields } from "../../core/view/index.js";
import type { Guess } from "./containers/index.js";
import type { Entry } from "./entry.js";
import { quoted, withError } from "./programs/said.js";
import { copiedEntry, type Kept, keptOf } from "./series.js";

/** Words by which a line without a level reports trouble. */
export const TROUBLE = new RegExp(
  String.raw`\b(?:${[
    "errors?|fail(?:ed|ures?|s)?|fatal|panic|emerg|unable|cannot|can't|could(?: not|n't)|invalid|corrupt(?:ed|ion)?",
    "denied|refused|rejected|forbidden|expired|x509|unreachable|timed out|deadline exceeded|unknown (?:flag|option)",
    "not (?:found|defined|permitted|supported)|no (?:such|space|route)|too many|out ?of ?memory\\w*|already in use|read-only file",
  ].join("|")})\b`,
  "i",
);

/** How programs without a logger begin their last line. */
const FATAL = /^fatal: /i;

/** Words by which a line says that its program will try again. */
const RETRY = /\b(?:waiting|retry(?:ing)?|requeu\w+|try(?:ing)? again|back(?:ing)?[ -]?off)\b/i;

/** Fewer lines at level info are a retry that has worked. */
const RETRIES_MIN = 3;

/** What a table made of a line. `effect`: its row says nothing, since other lines show the cause. "": it has no row. */
export type Standing = "facts" | "routine" | "effect" | "";

/** Lines of one template, none more than `PAUSE_MAX` after the one before. */
interface Burst {
  readonly entry: Entry;
  readonly guess: Guess;
  readonly level: Entry["level"];
  error: string;
  /** Whether its error was read from the stack below it. */
  isInferred?: true;
  readonly standing: Standing;
  count: number;
  last: Micros;
  /** The place of its last line among those of the file. */
  order: number;
}

const isWorthKeeping = ({ level, error, count }: Burst): boolean =>
  level !== "info" || count >= RETRIES_MIN || Boolean(errorNamed(error)?.cause);

const PAUSE_MAX = 10 * MINUTE;

/** Of a template that comes and goes, the first burst is kept, the last, and the largest between them. */
const BURSTS_MAX = 6;

/** Beyond this many templates of a host in a file, only the level and the error tell new ones apart. */
const TEMPLATES_MAX = 1_000;

/** The function that panics is among the first lines of the trace. */
const FRAMES_MAX = 6;

/** A bundle can have thousands of files. */
const FACTS_MAX = 200;

/** What is fatal or names a cause is kept first, then what is frequent, then what is late. */
function byNeed({ finding: a }: Kept, { finding: b }: Kept): number {
  const need = ({ level, error, count }: Fields): number =>
    level === "fatal" ? 3e9 : (errorNamed(String(error))?.cause ? 1e9 : 0) + Number(count);
  return need(b.data) - need(a.data) || b.at - a.at;
}

/** The beginning of a message says what failed, and its end why. */
const ENDS_LENGTH = 100;

/** Names in quotes, paths, and words with a digit. */
const VARIABLE = /"[^"\s]*"|[\w.-]*[\d/][\w./-]*/g;

function templateOf(text: string): string {
  const ends =
    text.length <= 2 * ENDS_LENGTH ? text : text.slice(0, ENDS_LENGTH) + text.slice(-ENDS_LENGTH);
  return ends.replace(VARIABLE, "#");
}

/** Counts the lines of one host in one file that report trouble, whether a table knows them or not. */
export class Complaints {
  readonly #bursts = new Map<string, Burst[]>();
  /** The last panic that names no error. */
  #panic: Burst | undefined;

  /** @param entry - at warning or above, or with words of trouble */
  add(entry: Entry, guess: Guess, order: number, standing: Standing): void {
    const text = withError(entry);
    const level = entry.level || (FATAL.test(text) ? "fatal" : "");
    // k3s and many others report at level info what they will try again, also for ever.
    const isRetry = level === "info" && standing === "" && RETRY.test(text);
    if (level === "info" && !isRetry && !errorIn(text)?.cause) return;
    const head = `${entry.program} ${level} `;
    // Numbers and lengths vary, and so the end of a long message is cut in many places.
    let key = head + templateOf(text.length > 1_000 ? text : text.replace(/\d+/g, "0"));
    if (!this.#bursts.has(key) && this.#bursts.size >= TEMPLATES_MAX)
      key = head + (errorIn(text)?.name ?? "");
    const bursts = this.#bursts.get(key) ?? [];
    const open = bursts.at(-1);
    if (open !== undefined && open.guess === guess && Math.abs(entry.at - open.last) <= PAUSE_MAX) {
      open.count++;
      open.last = Math.max(open.last, entry.at);
      open.order = order;
      return;
    }
    if (open === undefined) this.#bursts.set(structuredClone(key), bursts);
    const error = errorIn(text)?.name ?? "";
    const { at: last } = entry;
    bursts.push({
      entry: copiedEntry(entry),
      guess,
      level,
      error,
      standing,
      count: 1,
      last,
      order,
    });
    if (error === "" && text.startsWith("panic: ")) this.#panic = bursts.at(-1);
    if (bursts.length <= BURSTS_MAX) return;
    const counts = bursts.slice(1, -1).map(({ count }) => count);
    bursts.splice(1 + counts.indexOf(Math.min(...counts)), 1);
  }

  /** Takes a line of a stack trace. bbolt trusts its file, so where it panics, that is damaged. */
  addFrame(text: string, order: number): void {
    const panic = this.#panic;
    if (panic === undefined || order - panic.order > FRAMES_MAX || !/\bb?bolt[.@/]/.test(text))
      return;
    panic.error = "damaged";
    panic.isInferred = true;
  }

  /**
   * One fact `log.complaint` for each burst.
   *
   * @param calm - by program, the place of its last line that reports no trouble
   */
  facts(calm: ReadonlyMap<string, number>): Kept[] {
    const all = [...this.#bursts.values()].flatMap((bursts) =>
      bursts
        .filter(isWorthKeeping)
        .map(
          ({ entry, guess, level, error, standing, count, last, order, isInferred }, earlier) => {
            const { program, unit, host, at } = entry;
            const message = quoted(withError(entry));
            const isLast = order > (calm.get(program) ?? -1);
            const lasted = last - at;
            const data = {
              program,
              unit,
              level,
              error,
              message,
              count,
              lasted,
              earlier,
              isLast,
              standing,
              ...(isInferred && { isInferred }),
              ...(program !== "" &&
                entry.pid === "" &&
                entry.hostFrom !== "line" && { isOfContainer: true }),
            };
            return keptOf({ kind: "log.complaint", data, host, at, entry }, guess);
          },
        ),
    );
    const kept = all.length > FACTS_MAX ? all.sort(byNeed).slice(0, FACTS_MAX) : all;
    return kept.sort((a, b) => a.finding.entry.line - b.finding.entry.line);
  }
}
