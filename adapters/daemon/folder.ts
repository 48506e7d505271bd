/** The folder of one copy: its lock, its stored value, and the place of its log. */
import { createHash } from "node:crypto";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { LOCKED, lockFile, syncFolder } from "../files/orlog/index.js";
import { codeOf, DaemonError, messageOf } from "./error.js";

/** The content of `stored.json`, which also has a `sha256` of these fields. */
interface Content {
  readonly program: string;
  readonly host: string;
  /** How often the daemon has started with this folder. */
  readonly starts: number;
  /** Absent until the first store. */
  readonly value?: unknown;
}

const STORED = "stored.json";
const LOG = "daemon.orlog";

const sumOf = (content: unknown): string =>
  createHash("sha256").update(JSON.stringify(content)).digest("hex");

/** A folder that this process holds. */
export class Folder {
  readonly #path: string;
  readonly #unlock: () => void;
  /** As this process has found it, with its own start counted. */
  readonly found: Content;

  private constructor(path: string, unlock: () => void, found: Content) {
    this.#path = path;
    this.#unlock = unlock;
    this.found = found;
  }

  /** Locks and reads a folder, and counts the start. @throws DaemonError */
  static async open(given: string, program: string, host: string): Promise<Folder> {
    const path = resolve(given);
    const unlock = lock(path);
    try {
      const before = read(path, program, host);
      const folder = new Folder(path, unlock, { ...before, starts: before.starts + 1 });
      await folder.store(before.value);
      return folder;
    } catch (error) {
      unlock();
      throw error;
    }
  }

  get log(): string {
    return join(this.#path, LOG);
  }

  /**
   * Replaces the value atomically, and resolves when it survives a power loss. Only one call may be under way.
   *
   * @throws DaemonError. Don't retry, because Linux reports a failed sync only once
   */
  async store(value: unknown): Promise<void> {
    const content = { ...this.found, value };
    const text = `${JSON.stringify({ ...content, sha256: sumOf(content) })}\n`;
    const file = join(this.#path, STORED);
    try {
      await sync(`${file}.new`, text);
      await rename(`${file}.new`, file);
      // Windows cannot open a folder.
      if (process.platform !== "win32") await sync(this.#path);
    } catch (cause) {
      // The first error is the one to report.
      await rm(`${file}.new`, { force: true }).catch(() => {});
      const advice = "Check the disk's free space and the folder's permissions";
      throw new DaemonError(`cannot write ${file}: ${messageOf(cause)}. ${advice}`);
    }
  }

  close(): void {
    this.#unlock();
  }
}

/** Syncs a folder, or a file after it has got this text. */
async function sync(path: string, text?: string): Promise<void> {
  const handle = await open(path, text === undefined ? "r" : "w", 0o600);
  try {
    if (text !== undefined) await handle.writeFile(text);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

function lock(path: string): () => void {
  let descriptor: number | undefined;
  try {
    const first = mkdirSync(path, { recursive: true, mode: 0o700 });
    // A new folder survives a power loss only when its name in its parent does.
    for (let made = path; first !== undefined && made.startsWith(first); made = dirname(made))
      syncFolder(dirname(made));
    const file = join(path, "lock");
    const opened = openSync(file, "a", 0o600);
    descriptor = opened;
    const unlock = lockFile(file, opened);
    return () => {
      unlock();
      closeSync(opened);
    };
  } catch (error) {
    if (descriptor !== undefined) closeSync(descriptor);
    throw new DaemonError(
      codeOf(error) === LOCKED
        ? `another daemon holds the folder ${path}. Stop it first, or give each copy a folder of its own`
        : `cannot use the folder ${path}: ${messageOf(error)}. Choose another folder, or change its permissions`,
    );
  }
}

/** A copy that has forgotten what it promised can break its protocol, so only a folder that was never used counts as empty. */
function read(path: string, program: string, host: string): Content {
  const file = join(path, STORED);
  const advice = `Restore it. If this copy may forget all that it has stored, remove the folder ${path}`;
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    if (codeOf(error) !== "ENOENT")
      throw new DaemonError(`cannot read ${file}: ${messageOf(error)}. Check its permissions`);
    if (!existsSync(join(path, LOG))) return { program, host, starts: 0 };
    throw new DaemonError(`${file} is missing, although the folder has a log. ${advice}`);
  }
  const content = contentOf(text);
  if (content === null) throw new DaemonError(`${file} is damaged. ${advice}`);
  if (content.program === program && content.host === host) return content;
  throw new DaemonError(
    `the folder ${path} belongs to ${content.program} on ${content.host}, not to ${program} on ${host}. Give each copy a folder of its own`,
  );
}

function contentOf(text: string): Content | null {
  try {
    const { sha256, ...content } = JSON.parse(text);
    return sha256 === sumOf(content) ? content : null;
  } catch {
    return null;
  }
}
