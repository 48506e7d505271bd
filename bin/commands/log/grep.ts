import { runWithin } from "../../../viz/analysis/timeline/index.js";
import { refuseIn } from "../../terminal/refuse.js";

/** Lines tested at a time. */
const BATCH = 1_000;

/** Time for a batch, in ms. If that is not enough for a single line, the pattern is refused. */
const LIMIT_MS = 2_000;

/** Passes on the lines that match a pattern, in order. A pattern that takes too long ends the program. */
export class Grep {
  readonly #pattern: RegExp | null;
  readonly #found: (line: string) => void;
  #lines: string[] = [];

  constructor(pattern: RegExp | null, found: (line: string) => void) {
    this.#pattern = pattern;
    this.#found = found;
  }

  add(line: string): void {
    if (this.#pattern === null) {
      this.#found(line);
      return;
    }
    this.#lines.push(line);
    if (this.#lines.length >= BATCH) this.flush();
  }

  /** Tests the lines that are still waiting. */
  flush(): void {
    const pattern = this.#pattern;
    if (pattern === null) return;
    const lines = this.#lines.splice(0);
    let tested = 0;
    while (tested < lines.length) {
      const first = tested;
      const matches: number[] = [];
      runWithin(LIMIT_MS, () => {
        for (; tested < lines.length; tested++) {
          if (pattern.test(lines[tested] ?? "")) matches.push(tested);
        }
      });
      if (tested === first) refuseSlow(pattern);
      for (const index of matches) if (index < tested) this.#found(lines[index] ?? "");
    }
  }
}

function refuseSlow({ source }: RegExp): never {
  const found = `a pattern that takes more than ${LIMIT_MS / 1_000} s on one record, ${JSON.stringify(source)}`;
  const expected = "a pattern without nested repetition such as (.*)*";
  const advice = "Simplify the pattern, or use --kind and --host.";
  refuseIn("--grep", found, expected, advice);
}
