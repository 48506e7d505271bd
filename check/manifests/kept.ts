/** Copies of manifests that cannot be read again. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cacheFolder, cacheRoot, sha256 } from "../../sim/cache/index.js";

let keptInput: string | undefined;

/**
 * Saves manifests that cannot be read again, so that a printed command can name the copy. It may have passwords, so only its owner can read it.
 *
 * @param name - the copy has this name, with a hash before the extension
 */
export function keepManifests(
  name: string,
  bytes: Buffer,
  refuse: (message: string) => never,
): string {
  try {
    const own = name.replace(/\.\w+$/, `-${sha256(bytes).slice(0, 8)}$&`);
    const path = join(cacheFolder("manifests", "input"), own);
    writeFileSync(path, bytes, { mode: 0o600 });
    return path;
  } catch (error) {
    return refuse(
      `Cannot keep a copy of the manifests in the cache ${cacheRoot()} (${Object(error).code}). Set XDG_CACHE_HOME to a writable folder with free space, or pass a file.`,
    );
  }
}

/** Standard input can be read only once. */
export function keepStandardInput(refuse: (message: string) => never): string {
  keptInput ??= keepManifests("stdin.yaml", readFileSync(0), refuse);
  return keptInput;
}
