import { MINUTE, type Micros } from "../../../core/kernel/index.js";
import { errorNamed, type Fields, numberOf, subjectOf, textOf } from "../../../core/view/index.js";
import type { Guess } from "./containers/index.js";
import type { Entry } from "./entry.js";
import { errorOf, quoted, withError } from "./programs/said.js";
import { copied, copiedEntry, type Kept, keptOf } from "./series.js";

/** How programs without a logger begin their last line. */
const FATAL = /^fatal: /i;

/** Words by which a line says that its program will try again. */
const RETRY = /\b(?:waiting|retry(?:ing)?|requeu\w+|try(?:ing)? again|back(?:ing)?[ -]?off)\b/i;

/** A line that begins like this and has a known error is a failed attempt, whatever its level. */
const ATTEMPT = /^(?:failed|unable) to /i;

/** Fewer lines at level info are a retry that has worked. */
const RETRIES_MIN = 3;

/** What a table made of a line. `effect`: its row says nothing, since other lines show the cause. "": it has no row. */
export type LineRole = "facts" | "routine" | "effect" | "";

/** Lines of one template, none more than `PAUSE_MAX` after the one before. */
interface Burst {
  readonly entry: Entry;
  readonly guess: Guess;
  readonly level: Entry["level"];
  error: string;
  /** Whether its error was read from the stack below it. */
  isInferred?: true;
  /** Its lines came after the limit of templates, and differ. */
  isMixed?: true;
  /** Other bursts of its template were dropped. */
  isPartial?: true;
  readonly template: string;
  /** What its first line is about, such as an address. */
  readonly subject: string;
  /** How many of its lines have another subject. */
  varied?: number;
  readonly message: string;
  readonly standing: LineRole;
  /** For events of Kubernetes, what they are about. The pods of one workload share a burst. */
  readonly workload?: string;
  count: number;
  last: Micros;
  /** The place of its last line among those of the file. */
  order: number;
}

const isWorthKeeping = ({ level, error, count }: Burst): boolean =>
  level !== "info" || count >= RETRIES_MIN || Boolean(errorNamed(error)?.cause);

const PAUSE_MAX = 10 * MINUTE;

/** The events of two pods may overlap, and the clock of a log may jump back. */
const isWithinPause = ({ entry, last, workload }: Burst, at: Micros): boolean =>
  at <= last + PAUSE_MAX && at >= (workload === undefined ? last : entry.at) - PAUSE_MAX;

/** Of a template that comes and goes, the first burst is kept, the last, and the largest between them. */
const BURSTS_MAX = 6;

/** Beyond this many templates of a host in a file, only the level and the error tell new ones apart. */
const TEMPLATES_MAX = 1_000;

/** Once the hosts of a file have this many templates together, each gets only a few. */
const SHARED_TEMPLATES = { max: 5_000, few: 10 };

/** The function that panics is among the first lines of the trace. */
const FRAMES_MAX = 6;

/** The complaints that are kept of one host in one file, and of a whole import. */
const FACTS_MAX = { each: 200, all: 10_000 };

/** What is fatal or names a cause is kept first, then what is frequent, then what is late. */
function byNeed({ finding: a }: Kept, { finding: b }: Kept): number {
  const need = ({ level, error, count }: Fields): number =>
    level === "fatal" ? 3e9 : (errorNamed(String(error))?.cause ? 1e9 : 0) + Number(count);
  return need(b.data) - need(a.data) || b.at - a.at;
}

/** The complaints of all logs. The longest lists are cut first, so a noisy host does not displace a quiet one. */
export class ComplaintStore {
  readonly #lists: Kept[][] = [];
  #share = FACTS_MAX.each;
  #size = 0;

  add(facts: readonly Kept[]): void {
    this.#lists.push(facts.toSorted(byNeed).slice(0, this.#share));
    this.#size += Math.min(facts.length, this.#share);
    while (this.#size > FACTS_MAX.all && this.#share > 1) {
      this.#share--;
      for (const list of this.#lists) this.#size -= list.splice(this.#share).length;
    }
  }

  facts(): Kept[] {
    return this.#lists.flatMap((list) =>
      list.toSorted((a, b) => a.finding.entry.line - b.finding.entry.line),
    );
  }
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

/** A longer text keeps its numbers until it is cut, and is not remembered. */
const SHAPE_LENGTH_MAX = 1_000;
const SHAPES_MAX = 2_000;

/** The templates of recent texts, by the text without its numbers. A noisy program repeats a few of these shapes. */
const shapes = new Map<string, { readonly head: string; readonly template: string }>();

/** A text without its names and numbers, after `head`. */
export function rememberedTemplate(head: string, text: string): string {
  if (text.length > SHAPE_LENGTH_MAX) return head + templateOf(text);
  // Numbers and lengths vary, and so the end of a long message would be cut in many places.
  const shape = text.replace(/\d+/g, "0");
  const known = shapes.get(shape);
  if (known?.head === head) return known.template;
  if (shapes.size >= SHAPES_MAX) shapes.clear();
  const template = copied(head + templateOf(shape));
  shapes.set(copied(shape), { head: copied(head), template });
  return template;
}

/** Counts the lines of one host in one file that report trouble, whether a table knows them or not. */
export class Complaints {
  readonly #bursts = new Map<string, Burst[]>();
  /** The last panic that names no error. */
  #panic: Burst | undefined;

  /** @param shared - counts for all hosts of the file */
  constructor(readonly shared: { templates: number }) {}

  /** @param entry - at warning or above, or with words of trouble */
  add(entry: Entry, guess: Guess, order: number, standing: LineRole): void {
    const text = withError(entry);
    const level = entry.level || (FATAL.test(text) ? "fatal" : "");
    // k3s and many others report at level info what they will try again, also for ever.
    const isRetry =
      level === "info" &&
      standing === "" &&
      (RETRY.test(text) || (ATTEMPT.test(text) && Boolean(errorOf(entry))));
    if (level === "info" && !isRetry && !errorOf(entry)?.cause) return;
    // One event of Kubernetes stands for all its repeats.
    const ofEvent = entry.program === "kubernetes-event" ? entry.fields : {};
    const workload = textOf(ofEvent, "workload");
    const count = numberOf(ofEvent, "count") || 1;
    const last = entry.at + numberOf(ofEvent, "lasted");
    const head = `${entry.program} ${level} ${workload}`;
    const template = rememberedTemplate(head, text);
    const limit =
      this.shared.templates < SHARED_TEMPLATES.max ? TEMPLATES_MAX : SHARED_TEMPLATES.few;
    const hasRoom = this.#bursts.size < limit || this.#bursts.has(template);
    const key = hasRoom ? template : head + (errorOf(entry)?.name ?? "");
    const bursts = this.#bursts.get(key) ?? [];
    const open = bursts.at(-1);
    if (open !== undefined && open.guess === guess && isWithinPause(open, entry.at)) {
      open.count += count;
      if (open.template !== template) open.isMixed = true;
      if (text !== open.message && subjectOf(text) !== open.subject)
        open.varied = (open.varied ?? 0) + count;
      open.last = Math.max(open.last, last);
      open.order = order;
      return;
    }
    if (open === undefined) {
      this.#bursts.set(structuredClone(key), bursts);
      this.shared.templates++;
    }
    const error = errorOf(entry)?.name ?? "";
    bursts.push({
      entry: copiedEntry(entry),
      // A slice would keep its whole block of the file in memory.
      ...structuredClone({ template, subject: subjectOf(text), message: quoted(text) }),
      guess,
      level,
      error,
      standing,
      ...(workload !== "" && { workload }),
      count,
      last,
      order,
    });
    if (error === "" && text.startsWith("panic: ")) this.#panic = bursts.at(-1);
    if (bursts.length <= BURSTS_MAX) return;
    const counts = bursts.slice(1, -1).map(({ count }) => count);
    bursts.splice(1 + counts.indexOf(Math.min(...counts)), 1);
    for (const burst of bursts) burst.isPartial = true;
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
    return [...this.#bursts.values()].flatMap((bursts) =>
      bursts.filter(isWorthKeeping).map((burst, earlier) => {
        const { entry, guess, last, order, template: _, subject: __, ...told } = burst;
        const { program, unit, host, at } = entry;
        const isOfContainer = program !== "" && entry.pid === "" && entry.hostFrom !== "line";
        const data = {
          program,
          unit,
          ...told,
          lasted: last - at,
          earlier,
          isLast: order > (calm.get(program) ?? -1),
          ...(isOfContainer && { isOfContainer }),
        };
        return keptOf({ kind: "log.complaint", data, host, at, entry }, guess);
      }),
    );
  }
}
