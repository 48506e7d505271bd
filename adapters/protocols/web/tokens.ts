import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import {
  fsyncSync,
  lchownSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { Identity } from "../../../core/dashboard/index.js";
import { openFile } from "../../../sim/cache/index.js";

/** Says whose a token is. */
export interface Tokens {
  identify(token: string): Identity | null;
}

/** What is kept of a token. It has 256 random bits, so a fast hash without salt is enough. */
export interface StoredToken extends Identity {
  /** In hex. */
  readonly sha256: string;
  /** UTC, as in ISO 8601. */
  readonly created: string;
}

/** Tokens that outlast the process. */
export interface TokenStore extends Tokens {
  /** Whether a token was ever added. */
  exists(): boolean | Promise<boolean>;
  list(): TokenList | Promise<TokenList>;
  /** Returns false if the name is taken. */
  put(stored: StoredToken): boolean | Promise<boolean>;
  /** Returns whether there was such a token. */
  revoke(name: string): boolean | Promise<boolean>;
}

export interface TokenList {
  /** By name. */
  readonly tokens: readonly StoredToken[];
  /** The names of those that cannot be read. They give no access. */
  readonly damaged: readonly string[];
}

/** A token's name is also that of its file, and the author of its changes. */
export const TOKEN_NAME = /^[A-Za-z0-9][\w.@-]{0,63}$/;

const hashOf = (token: string): Buffer => createHash("sha256").update(token).digest();

function newToken(identity: Identity): { readonly token: string; readonly stored: StoredToken } {
  // The prefix lets scanners for secrets recognise it.
  const token = `orrery_${randomBytes(32).toString("base64url")}`;
  const created = new Date().toISOString();
  return { token, stored: { ...identity, sha256: hashOf(token).toString("hex"), created } };
}

/** Returns the new token, which cannot be read again; null if the name is taken. */
export async function addToken(store: TokenStore, identity: Identity): Promise<string | null> {
  const { token, stored } = newToken(identity);
  return (await store.put(stored)) ? token : null;
}

export function ownerOf(token: string, known: readonly StoredToken[]): Identity | null {
  const hash = hashOf(token);
  const [found] = known.filter(({ sha256 }) => timingSafeEqual(hash, Buffer.from(sha256, "hex")));
  return found === undefined ? null : { name: found.name, role: found.role };
}

/** Makes a token that is valid until the process ends. */
export function memoryToken(identity: Identity): Tokens & { readonly token: string } {
  const { token, stored } = newToken(identity);
  return { token, identify: (given) => ownerOf(given, [stored]) };
}

/** Two changes within this time can leave a folder with the same time of modification. */
const MTIME_STEP_MS = 2_000;

const SUFFIX = ".json";

/**
 * Tokens in a folder, one file each, so that commands need no lock to add and revoke them beside a running service. A change
 * applies to the next request. Methods throw the errors of the file system.
 */
export class TokenFolder implements TokenStore {
  readonly #path: string;
  #known: { readonly mtimeMs: number; readonly tokens: readonly StoredToken[] } | null = null;

  constructor(path: string) {
    this.#path = path;
  }

  identify(token: string): Identity | null {
    const mtimeMs = statSync(this.#path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (this.#known?.mtimeMs === mtimeMs) return ownerOf(token, this.#known.tokens);
    const { tokens, damaged } = this.list();
    // A file may be readable again without a change of the folder, for example when descriptors are free again.
    const isSettled = damaged.length === 0 && Date.now() - mtimeMs > MTIME_STEP_MS;
    this.#known = isSettled ? { mtimeMs, tokens } : null;
    return ownerOf(token, tokens);
  }

  exists(): boolean {
    return statSync(this.#path, { throwIfNoEntry: false }) !== undefined;
  }

  list(): TokenList {
    const tokens: StoredToken[] = [];
    const damaged: string[] = [];
    for (const file of this.exists() ? readdirSync(this.#path).sort() : []) {
      const name = file.slice(0, -SUFFIX.length);
      if (!file.endsWith(SUFFIX) || !TOKEN_NAME.test(name)) continue;
      const stored = this.#read(name);
      if (stored === null) damaged.push(name);
      else tokens.push(stored);
    }
    return { tokens, damaged };
  }

  put({ name, role, sha256, created }: StoredToken): boolean {
    const file = this.#fileOf(name);
    mkdirSync(this.#path, { recursive: true, mode: 0o700 });
    const draft = join(this.#path, `.${randomBytes(8).toString("hex")}`);
    try {
      writeFileSync(draft, `${JSON.stringify({ role, sha256, created })}\n`, { mode: 0o600 });
      sync(draft);
      // After `sudo`, the user of the service must still be able to read it. That user may have put a link here.
      if (process.getuid?.() === 0) {
        const { uid, gid } = statSync(dirname(this.#path));
        for (const path of [this.#path, draft]) lchownSync(path, uid, gid);
      }
      linkSync(draft, file);
    } catch (error) {
      if (hasCode(error, "EEXIST")) return false;
      throw error;
    } finally {
      rmSync(draft, { force: true });
    }
    sync(this.#path);
    return true;
  }

  revoke(name: string): boolean {
    try {
      unlinkSync(this.#fileOf(name));
    } catch (error) {
      if (hasCode(error, "ENOENT")) return false;
      throw error;
    }
    sync(this.#path);
    return true;
  }

  #fileOf(name: string): string {
    if (!TOKEN_NAME.test(name)) throw new RangeError(`${JSON.stringify(name)} cannot name a token`);
    return join(this.#path, name + SUFFIX);
  }

  #read(name: string): StoredToken | null {
    try {
      const { role, sha256, created } = JSON.parse(readFileSync(this.#fileOf(name), "utf8"));
      const isValid =
        (role === "admin" || role === "viewer") &&
        typeof sha256 === "string" &&
        /^[0-9a-f]{64}$/.test(sha256) &&
        typeof created === "string";
      return isValid ? { name, role, sha256, created } : null;
    } catch {
      return null;
    }
  }
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && "code" in error && error.code === code;
}

function sync(path: string): void {
  // Windows cannot open a folder.
  if (process.platform === "win32") return;
  using file = openFile(path);
  fsyncSync(file.fd);
}
