import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { type Diagnostic, formatDiagnostic, type Parsed } from "../../../core/kernel/index.js";
import { LOCKED, lockFile, syncFolder, writeProblem } from "../../logfile/index.js";

export { SERVICE_PROGRAM } from "../../../core/view/index.js";

/** The data folder cannot be read or written. */
export class DataProblem extends Error {
  constructor(readonly diagnostic: Diagnostic) {
    super(formatDiagnostic(diagnostic));
  }

  static at(
    file: string,
    code: Diagnostic["code"],
    found: string,
    expected: string,
    advice: string,
  ): DataProblem {
    const position = { file, line: 1, column: 1 };
    return new DataProblem({ code, severity: "error", position, found, expected, advice });
  }
}

/** @throws DataProblem */
export function accept<T>(parsed: Parsed<T>): T {
  if (parsed.ok) return parsed.value;
  throw new DataProblem(parsed.diagnostics[0] as Diagnostic);
}

const SUFFIXES = { log: ".orlog", snapshots: ".gz" } as const;

type Part = keyof typeof SUFFIXES;

/** After a failed write, the disk must take so much before the service goes on. */
const ROOM_BYTES = 1 << 20;

/** The numbered files of a service. Methods throw the errors of the file system. */
export class DataFolder {
  constructor(readonly path: string) {}

  file(part: Part, number: number): string {
    return join(this.path, part, String(number).padStart(8, "0") + SUFFIXES[part]);
  }

  /** Returns the numbers of the files, the oldest first. */
  numbers(part: Part): number[] {
    const folder = join(this.path, part);
    const names = existsSync(folder) ? readdirSync(folder) : [];
    const own = names.filter((name) => /^\d{8}/.test(name) && name.slice(8) === SUFFIXES[part]);
    return own.sort().map((name) => Number.parseInt(name, 10));
  }

  /** Creates the folder if it is missing, and locks it. Returns the function that unlocks it. @throws DataProblem */
  claim(): () => void {
    const path = join(this.path, "lock");
    let descriptor = -1;
    try {
      for (const part of Object.keys(SUFFIXES))
        mkdirSync(join(this.path, part), { recursive: true, mode: 0o700 });
      for (const folder of [this.path, dirname(this.path)]) syncFolder(folder);
      descriptor = openSync(path, "a", 0o600);
      const unlock = lockFile(path, descriptor);
      return () => {
        unlock();
        closeSync(descriptor);
      };
    } catch (error) {
      if (descriptor >= 0) closeSync(descriptor);
      const { found, advice } =
        Object(error).code === LOCKED
          ? {
              found: "a folder that another update service uses",
              advice: "Stop that service, or choose another folder.",
            }
          : writeProblem(this.path, error);
      throw DataProblem.at(
        this.path,
        "E_LOG_WRITE",
        found,
        "a folder for the service's data",
        advice,
      );
    }
  }

  /** Throws unless the disk has room. */
  probe(): void {
    const path = join(this.path, "log", ".probe");
    try {
      writeFileSync(path, Buffer.alloc(ROOM_BYTES, 1), { flush: true });
    } finally {
      rmSync(path, { force: true });
    }
  }

  /** Deletes the oldest files beyond a size. Two snapshots and their logs always stay, in case the newer one gets damaged. */
  prune(keepBytes: number): void {
    const snapshots = this.numbers("snapshots");
    const needed = snapshots.at(-2) ?? 0;
    let bytes = 0;
    for (const number of [...new Set([...snapshots, ...this.numbers("log")])].sort(
      (a, b) => b - a,
    )) {
      const files = [this.file("snapshots", number), this.file("log", number)];
      for (const file of files) bytes += statSync(file, { throwIfNoEntry: false })?.size ?? 0;
      if (bytes > keepBytes && number < needed)
        for (const file of files) rmSync(file, { force: true });
    }
  }
}
