import type { Micros } from "../../../core/kernel/index.js";

/** Python's `AssertionError: why`, and Node's `AssertionError [ERR_ASSERTION]: why`. */
export const ASSERTION_ERROR: RegExp = /^AssertionError(?:$|:| \[)/;

const TRACEBACK = "Traceback (most recent call last):";
/** Node points at the source of an uncaught error before it prints that. */
const CARET = /^\s*\^+$/;
/** The last line of Node's report. A program that only logs an error does not print it. */
const NODE_ENDS = /^Node\.js v\d+\./;
/** How `threading` and `multiprocessing` announce the traceback that ends a thread or a worker. */
const OF_WORKER = /^(?:Exception in thread .*|Process [\w:-]+):$/;
const PYTHON_FRAME = /^\s+File "(?:.*\/)?([^/"]+)", line (\d+)/;

/** What Node or Python prints about one error. */
interface Report {
  /** Whether the error ends a thread or a worker of Python, which no exit status shows. */
  readonly endsWorker: boolean;
  /** The innermost frame so far, such as `store.py:24`. Logs leave Node's frames out. */
  place: string;
  /** Its class and message, which are the first line that is not indented. */
  error: { readonly text: string; readonly at: Micros } | null;
}

/**
 * Finds the failed assertions of a native Node or Python in what a unit prints, because the kernel only sees an exit with 1.
 * Only the latest report counts: an `AssertionError` that a program has caught, or has turned into another error, is no crash.
 */
export class AssertionErrors {
  #report: Report | null = null;
  #previous = "";

  /** Takes the next line. Returns the assertion if this line shows that nothing has caught it, and else null. */
  read(printed: string, at: Micros): string | null {
    const line = printed.trimEnd();
    const previous = this.#previous;
    this.#previous = line;
    const report = this.#report;
    // Python has carets too, under the lines of its frames.
    if (line === TRACEBACK || (CARET.test(line) && report?.error !== null)) {
      this.#report = { endsWorker: OF_WORKER.test(previous), place: "", error: null };
      return null;
    }
    if (report === null) return null;
    if (NODE_ENDS.test(line)) {
      const assertion = this.since(0);
      this.#report = null;
      return assertion;
    }
    if (report.error !== null) return null;
    const [, file, number] = PYTHON_FRAME.exec(line) ?? [];
    if (file !== undefined) report.place = `${file}:${number}`;
    if (!/^\S/.test(line)) return null;
    report.error = { text: line, at };
    return report.endsWorker ? this.since(at) : null;
  }

  /** The latest error if it is a failed assertion, and was printed at this time or later; otherwise null. */
  since(time: Micros): string | null {
    const { error = null, place = "" } = this.#report ?? {};
    if (error === null || error.at < time || !ASSERTION_ERROR.test(error.text)) return null;
    return place === "" ? error.text : `${error.text} (${place})`;
  }
}
