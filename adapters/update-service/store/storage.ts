import {
  type Diagnostic,
  formatDiagnostic,
  type LogHeader,
  type Micros,
  type Parsed,
} from "../../../core/kernel/index.js";
import { errorIn } from "../../../sim/scenario/index.js";
import type { FilePlace, LogReader, LogWriter } from "../../files/orlog/index.js";
import type { TokenStore } from "../../protocols/web/index.js";

/** The data cannot be read or written. */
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
    return new this(errorIn(file, found, expected, advice, code));
  }
}

/** Another process has the lock. */
export class InUse extends DataProblem {}

/** @throws DataProblem */
export function accept<T>(parsed: Parsed<T>): T {
  if (parsed.ok) return parsed.value;
  throw new DataProblem(parsed.diagnostics[0] as Diagnostic);
}

export function unfinishedCopy(name: string): DataProblem {
  const advice = "Run 'update-service copy' again.";
  return DataProblem.at(name, "E_LOG_TRUNCATED", "an unfinished copy", "a whole one", advice);
}

export function notEmpty(name: string, what: string): DataProblem {
  const advice = "Choose another target, because a copy replaces nothing.";
  return DataProblem.at(name, "E_LOG_WRITE", what, "an empty target", advice);
}

export const SUFFIXES = { log: ".orlog", snapshots: ".gz" } as const;

export type Part = keyof typeof SUFFIXES;

export const fileName = (part: Part, number: number): string =>
  String(number).padStart(8, "0") + SUFFIXES[part];

export interface StoredFile {
  readonly part: Part;
  readonly number: number;
  readonly sizeBytes: number;
}

/** The files from which the state can be recovered. */
export interface Archive {
  /** What messages call a file. */
  file(part: Part, number: number): string;
  /** The oldest first. */
  numbers(part: Part): number[];
  log(number: number): Parsed<LogReader>;
  /** Throws if it cannot be read. */
  snapshot(number: number): Buffer;
  /** Whether a file of the log is the one that was begun at `place`, and no copy of it. */
  isAt(number: number, place: string): boolean;
}

/** The file of the log that is being written. */
export interface OpenFile {
  readonly writer: LogWriter;
  /** Resolves with true once all records survive a power loss; with false if they were abandoned. @throws DataProblem */
  persist(): Promise<boolean>;
  /** Gives up the records that nobody has been told of, as far as that is possible. */
  abandon(): void;
}

/**
 * Where a service keeps its log, its snapshots and its tokens. Only the process with the lock may write files. Methods throw
 * `DataProblem`, or the errors of the file system.
 */
export interface Storage {
  /** For messages. It has no password. */
  readonly name: string;
  /** Whether another process can take the lock away. Then each answer has to wait for `persist`, which fails if one has. */
  readonly isShared: boolean;
  readonly tokens: TokenStore;
  /** By the clock that all processes share. */
  utc(): Micros;
  /** Whether a service was ever started on it. */
  exists(): Promise<boolean>;
  /** Takes the lock, unless this process has it. The first call creates what is missing. @throws InUse */
  claim(): Promise<void>;
  read(): Promise<Archive>;
  /** Throws unless writing is worth another try. */
  probe(): void;
  /** Begins a file of the log. `headerAt` gets a name of its place, which a copy of the file won't have. */
  begin(number: number, headerAt: (place: string) => LogHeader): OpenFile;
  resume(number: number, end: FilePlace): OpenFile;
  list(): Promise<StoredFile[]>;
  /** Returns null if there is no such file. */
  get(part: Part, number: number): Promise<Buffer | null>;
  /** A snapshot is stored whole or not at all, and after the log before it. Only one call at a time. */
  put(part: Part, number: number, bytes: Buffer): Promise<void>;
  /** Deletes a snapshot and the log that follows it. */
  remove(number: number): Promise<void>;
  /** Claims a storage that is empty, or empties an unfinished copy. `read` refuses it until `endCopy`. */
  beginCopy(): Promise<void>;
  /** @param hadTokens - see `TokenStore.exists` */
  endCopy(hadTokens: boolean): Promise<void>;
  /** Gives up the lock. */
  close(): Promise<void>;
}

/** Deletes the oldest files beyond a size. Two snapshots and their logs always stay, in case the newer one gets damaged. */
export async function prune(storage: Storage, keepBytes: number): Promise<void> {
  const files = (await storage.list()).sort((a, b) => b.number - a.number);
  const needed = files.filter(({ part }) => part === "snapshots")[1]?.number ?? 0;
  const old = new Set<number>();
  let bytes = 0;
  for (const { number, sizeBytes } of files) {
    bytes += sizeBytes;
    if (bytes > keepBytes && number < needed) old.add(number);
  }
  for (const number of [...old].reverse()) await storage.remove(number);
}
