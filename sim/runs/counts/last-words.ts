const KEPT_MAX = 20;
const SHOWN_MAX = 4;
const LINE_MAX = 300;
const COMPLAINT =
  /fatal|error|panic|emerg|exception|fail|cannot|can't|could not|denied|invalid|unknown|"s":"[EF]"/i;
const FATAL = /\b(?:fatal|panic|emerg)\b|"s":"F"/i;

/** The end of what a process has printed. The cause of a failed start is often some lines before its farewell. */
export class LastWords {
  readonly #lines: string[] = [];
  readonly #complaints: string[] = [];

  add(text: string): void {
    const line = text.trim().slice(0, LINE_MAX);
    if (line === "") return;
    for (const list of COMPLAINT.test(line) ? [this.#lines, this.#complaints] : [this.#lines]) {
      list.push(line);
      if (list.length > KEPT_MAX) list.shift();
    }
  }

  get last(): string {
    return this.#lines.at(-1) ?? "";
  }

  /** The latest of its last lines that reports a fatal error, or else the last one. */
  get fatal(): string {
    return this.#lines.findLast((line) => FATAL.test(line)) ?? this.last;
  }

  /** Its latest complaints and lines before the last one. */
  get before(): string[] {
    const lines = this.#lines.slice(-SHOWN_MAX, -1);
    const earlier = this.#complaints.filter((line) => line !== this.last && !lines.includes(line));
    return [...earlier.slice(-SHOWN_MAX), ...lines];
  }
}
