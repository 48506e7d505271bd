/** Compares one part of the model with recorded answers of the real system. */
export interface Suite {
  /** Name for the command line, such as `raft-interaction`. */
  readonly name: string;
  /** What is compared, and with which system, in one line. */
  readonly about: string;
  /**
   * Runs every case of the reference data in `dataDir`, and reports each to `report`. Skips parts without data with
   * `report.skip`. @throws Error if reference data is invalid
   *
   * @param isFull - whether to run all seeds, in a suite that otherwise runs a sample
   */
  run(dataDir: string, report: Report, isFull?: boolean): void | Promise<void>;
}

/** A case in which the model and the real system differ. */
export interface Difference {
  /** File and line of the case, or its name in the file. */
  readonly name: string;
  /** The input of both. */
  readonly input: string;
  readonly expected: string;
  readonly actual: string;
}

/** Collects the results of a suite. */
export interface Report {
  /** Adds a case in which both agree. */
  pass(): void;
  /** Adds a case in which they differ. A known difference does not fail the suite. */
  fail(difference: Difference, isKnown?: boolean): void;
  /** Adds a line to the output. */
  note(text: string): void;
  /** Adds a case that passes if the texts are equal, and returns if they are. Pass functions for texts that are slow to make. */
  compare(name: string, input: () => string, expected: string, actual: string): boolean;
  /** Skips a part that is missing in the data folder, such as `raft/generated`. */
  skip(part: string): void;
}

/** The result of a suite. */
export interface Outcome {
  readonly suite: string;
  readonly passed: number;
  readonly total: number;
  /** Cases that differ for a known reason. */
  readonly known: number;
  readonly skipped: readonly string[];
  readonly notes: readonly string[];
  /** The first failing case. */
  readonly first: Difference | null;
}

/** Runs a suite. An exception counts as a failing case. */
export async function runSuite(suite: Suite, dataDir: string, isFull = false): Promise<Outcome> {
  let passed = 0;
  let total = 0;
  let known = 0;
  const notes: string[] = [];
  let first: Difference | null = null;
  const skipped: string[] = [];
  const report: Report = {
    pass() {
      passed++;
      total++;
    },
    fail(difference, isKnown = false) {
      total++;
      if (isKnown) known++;
      else first ??= difference;
    },
    note(text) {
      notes.push(text);
    },
    compare(name, input, expected, actual) {
      if (expected === actual) this.pass();
      else this.fail({ name, input: input(), expected, actual });
      return expected === actual;
    },
    skip(part) {
      skipped.push(part);
    },
  };
  try {
    await suite.run(dataDir, report, isFull);
  } catch (error) {
    const actual = error instanceof Error ? (error.stack ?? error.message) : String(error);
    report.fail({ name: suite.name, input: "", expected: "the suite to run to its end", actual });
  }
  return { suite: suite.name, passed, total, known, skipped, notes, first };
}
