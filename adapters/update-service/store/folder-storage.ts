import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type LogHeader, MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import { LOCKED, LogWriter, lockFile, syncFolder, writeProblem } from "../../files/orlog/index.js";
import { TokenFolder } from "../../protocols/web/index.js";
import { DataFolder } from "./folder.js";
import {
  type Archive,
  accept,
  DataProblem,
  InUse,
  notEmpty,
  type OpenFile,
  type Part,
  type Storage,
  type StoredFile,
  unfinishedCopy,
} from "./storage.js";

/** Snapshots come first, so that a list of a folder in use has the log before each of them. */
const PARTS = ["snapshots", "log"] as const;

/** After a failed write, the disk must take so much before the service goes on. */
const ROOM_BYTES = 1 << 20;

/** The folder has the lock. */
const WRITER = { lock: false, private: true };

/** This file marks the target of a copy until it is whole. */
const UNFINISHED = "unfinished-copy";

/** The target of a copy may have these already. */
const HARMLESS = ["lock", "payloads", "lost+found"];

/** A service's data in a folder, which one process at a time can use. */
export class FolderStorage implements Storage {
  readonly isShared = false;
  readonly tokens: TokenFolder;
  readonly #folder: DataFolder;
  #unlock: (() => void) | null = null;

  constructor(readonly name: string) {
    this.#folder = new DataFolder(name);
    this.tokens = new TokenFolder(this.#at("tokens"));
  }

  utc(): Micros {
    return Date.now() * MILLISECOND;
  }

  async exists(): Promise<boolean> {
    return existsSync(this.#at("log"));
  }

  async claim(): Promise<void> {
    if (this.#unlock !== null) return;
    let descriptor = -1;
    try {
      this.#create();
      descriptor = openSync(this.#at("lock"), "a", 0o600);
      const unlock = lockFile(this.#at("lock"), descriptor);
      this.#unlock = () => {
        unlock();
        closeSync(descriptor);
      };
    } catch (error) {
      if (descriptor >= 0) closeSync(descriptor);
      const expected = "a folder for the service's data";
      if (Object(error).code === LOCKED) {
        const found = "a folder that another update service uses";
        const advice = "Stop that service, or choose another folder.";
        throw InUse.at(this.name, "E_LOG_WRITE", found, expected, advice);
      }
      const { found, advice } = writeProblem(this.name, error);
      throw DataProblem.at(this.name, "E_LOG_WRITE", found, expected, advice);
    }
  }

  async read(): Promise<Archive> {
    if (existsSync(this.#at(UNFINISHED))) throw unfinishedCopy(this.name);
    return this.#folder;
  }

  probe(): void {
    const path = this.#at("log", ".probe");
    try {
      writeFileSync(path, Buffer.alloc(ROOM_BYTES, 1), { flush: true });
    } finally {
      rmSync(path, { force: true });
    }
  }

  begin(number: number, headerAt: (place: string) => LogHeader): OpenFile {
    const path = this.#folder.file("log", number);
    // The file has its place once it exists. The writer takes an empty one for its own.
    closeSync(openSync(path, "a", 0o600));
    const header = headerAt(this.#folder.placeOf(number));
    return openFile(path, accept(LogWriter.create(path, header, WRITER)));
  }

  resume(number: number): OpenFile {
    const path = this.#folder.file("log", number);
    return openFile(path, accept(LogWriter.resume(path, WRITER)));
  }

  async list(): Promise<StoredFile[]> {
    return PARTS.flatMap((part) =>
      this.#folder.numbers(part).map((number) => {
        const status = statSync(this.#folder.file(part, number), { throwIfNoEntry: false });
        return { part, number, sizeBytes: status?.size ?? 0 };
      }),
    );
  }

  get(part: Part, number: number): Promise<Buffer | null> {
    return readFile(this.#folder.file(part, number)).catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return null;
      throw error;
    });
  }

  async put(part: Part, number: number, bytes: Buffer): Promise<void> {
    const draft = this.#at(part, ".draft");
    try {
      await writeFile(draft, bytes, { mode: 0o600, flush: true });
      await rename(draft, this.#folder.file(part, number));
      syncFolder(this.#at(part));
    } finally {
      await rm(draft, { force: true });
    }
  }

  async remove(number: number): Promise<void> {
    for (const part of PARTS) rmSync(this.#folder.file(part, number), { force: true });
  }

  async beginCopy(): Promise<void> {
    // The first look leaves a foreign folder untouched. The second has the lock.
    this.#expectEmpty();
    await this.claim();
    this.#expectEmpty();
    writeFileSync(this.#at(UNFINISHED), "");
    for (const name of [...PARTS, "tokens"])
      rmSync(this.#at(name), { recursive: true, force: true });
    this.#create();
  }

  async endCopy(hadTokens: boolean): Promise<void> {
    if (hadTokens) mkdirSync(this.#at("tokens"), { recursive: true, mode: 0o700 });
    rmSync(this.#at(UNFINISHED));
    syncFolder(this.name);
  }

  async close(): Promise<void> {
    this.#unlock?.();
    this.#unlock = null;
  }

  #at(...names: readonly string[]): string {
    return join(this.name, ...names);
  }

  #create(): void {
    for (const part of PARTS) mkdirSync(this.#at(part), { recursive: true, mode: 0o700 });
    for (const folder of [this.name, dirname(this.name)]) syncFolder(folder);
  }

  #expectEmpty(): void {
    if (!existsSync(this.name) || existsSync(this.#at(UNFINISHED))) return;
    const isUnused = (name: string): boolean =>
      PARTS.some((part) => part === name) && readdirSync(this.#at(name)).length === 0;
    const other = readdirSync(this.name).find(
      (name) => !HARMLESS.includes(name) && !isUnused(name),
    );
    if (other !== undefined) throw notEmpty(this.name, `a folder with ${other} in it`);
  }
}

function openFile(path: string, writer: LogWriter): OpenFile {
  // No answer that had to wait for the disk depends on later bytes.
  let durableBytes = writer.bytes;
  let isAbandoned = false;
  return {
    writer,
    async persist() {
      const { bytes } = writer;
      const problem = bytes > durableBytes ? await writer.persist() : writer.flush();
      if (problem !== null) throw new DataProblem(problem);
      if (isAbandoned) return false;
      durableBytes = Math.max(durableBytes, bytes);
      return true;
    },
    abandon() {
      isAbandoned = true;
      writer.close();
      try {
        truncateSync(path, durableBytes);
      } catch {
        // On a failed device they stay, as after a kill.
      }
    },
  };
}
