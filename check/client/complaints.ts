/** Finds the error in what a process prints: the message of an exception rather than its last frame, and the user's own line. */

const LINE_MAX = 200;

/** `TypeError: …`, `java.sql.SQLException: …`, `psycopg2.InterfaceError: …`, `PG::ConnectionBad (…)`. */
const EXCEPTION = /(?:[\w$]+(?:\.|::))*\w*(?:Error|Exception)\b(?: \[\w+\])?(?::| \() ?\S.*/;
const COMPLAINT = /\b(?:error|fatal|panic|failed|refused|cannot|could not|unable)\b/i;
/** A line of a stack, or of the source code that it quotes. */
const FRAME =
  /^\s*(?:at |File "|from |raise |throw |Traceback|\.\.\. \d+ |#\d+ |\^|\S+\.go:\d+ \+|panic\(|\w+: *\[?\w*Error)/;
const PLACE =
  /File "(?<python>[^"]+)", line (?<line>\d+)|(?<other>[^\s(]+\.(?:[cm]?[jt]s|go|rb|php)):(?<number>\d+)/;
const FOREIGN_CODE =
  /node_modules|^node:|^runtime\/|-packages\/|\/lib\/python|^<|^\/usr\/|\/gems\/|\/pkg\/mod\/|\/vendor\//;

export class Complaints {
  #message = "";
  #isException = false;
  #place = "";
  /** Python prints the frames before the message, with the innermost last. The others print them after it. */
  #placeAhead = "";
  #awaitsPlace = false;

  add(text: string): void {
    const { python, line, other, number } = PLACE.exec(text)?.groups ?? {};
    const file = python ?? other;
    const place =
      file && !FOREIGN_CODE.test(file) ? `${file.replace(/.*\//, "")}:${line ?? number}` : "";
    if (FRAME.test(text) && !EXCEPTION.exec(text.trim())?.[0].startsWith(text.trim())) {
      if (python !== undefined) this.#placeAhead = place || this.#placeAhead;
      else if (this.#awaitsPlace && place !== "") [this.#place, this.#awaitsPlace] = [place, false];
      return;
    }
    const exception = EXCEPTION.exec(text)?.[0];
    // A server often logs a vague line after the exception that says why.
    if (exception === undefined && (this.#isException || !COMPLAINT.test(text))) return;
    this.#message = (exception ?? text).trim().slice(0, LINE_MAX);
    this.#isException = exception !== undefined;
    this.#place = this.#placeAhead || place;
    [this.#placeAhead, this.#awaitsPlace] = ["", this.#place === ""];
  }

  /** Such as `"InterfaceError: connection already closed" at db.py:14`; "" if there was none. */
  get latest(): string {
    return this.#message && `"${this.#message}"${this.#place && ` at ${this.#place}`}`;
  }
}
