/** What the programs of a run may print together. Each line is a fact, which costs about a kilobyte of memory. */
const OUTPUT_MAX = { lines: 50_000, characters: 20_000_000 } as const;
const LAST_LINES = 20;
/** Judges read these: an assertion of Antithesis, and a panic that net/http has recovered from, with its stack. */
const JUDGED = /^\{"antithesis_assert":|: panic serving /;
const STACK_LINES = 30;

export interface PrintedLine {
  readonly stream: "out" | "err";
  readonly text: string;
}

/** What is left of the limit of a run. */
export class OutputBudget {
  lines: number = OUTPUT_MAX.lines;
  characters: number = OUTPUT_MAX.characters;
  /** The judged lines beyond it have a limit of their own. */
  judged: number = OUTPUT_MAX.lines;
}

export const OUTPUT_LIMIT = `${OUTPUT_MAX.lines} lines or ${OUTPUT_MAX.characters / 1e6} MB`;

/** The output of one process. Beyond the limit, only its last lines are kept. */
export class LimitedOutput {
  /** How many lines were held back. */
  withheld = 0;
  #last: PrintedLine[] = [];
  #stackLines = 0;

  constructor(private readonly budget: OutputBudget) {}

  /** Returns whether the line is to be recorded now. */
  admits(line: PrintedLine): boolean {
    const { budget } = this;
    if (budget.lines > 0 && budget.characters > 0) {
      budget.lines--;
      budget.characters -= line.text.length;
      return true;
    }
    if (JUDGED.test(line.text)) this.#stackLines = line.text.startsWith("{") ? 1 : STACK_LINES;
    if (this.#stackLines > 0 && budget.judged > 0) {
      this.#stackLines--;
      budget.judged--;
      return true;
    }
    this.#last[this.withheld++ % LAST_LINES] = line;
    return false;
  }

  /** Returns the last lines that were held back, and how many came before them. */
  takeLast(): { readonly omitted: number; readonly lines: readonly PrintedLine[] } {
    const [last, count] = [this.#last, this.withheld];
    this.#last = [];
    this.withheld = 0;
    const oldest = count % LAST_LINES;
    return {
      omitted: count - last.length,
      lines: [...last.slice(oldest), ...last.slice(0, oldest)],
    };
  }
}
