import { createHmac, randomBytes } from "node:crypto";
import type { ObservedValue } from "../../../core/operate/observe/index.js";

/** Kubernetes keeps its secrets in `PREFIX/secrets/`, and the prefix varies. */
const KUBERNETES = "/secrets/";

/**
 * Says which values a recording must not have, and what it has instead.
 *
 * The key of the hash is random and stays in memory. So equal values of one run have equal hashes, but nobody
 * can test a guess against a recording.
 */
export class Secrets {
  readonly #prefixes: readonly Buffer[];
  readonly #key = randomBytes(32);

  /** @param prefixes - of secret keys, in addition to those of Kubernetes */
  constructor(prefixes: readonly string[] = []) {
    this.#prefixes = prefixes.map((prefix) => Buffer.from(prefix));
  }

  /** What stands for the value of a secret key; null for other keys. */
  hide(key: Buffer, value: Uint8Array): ObservedValue | null {
    const isNamed = this.#prefixes.some((prefix) => prefix.equals(key.subarray(0, prefix.length)));
    if (!isNamed && !key.includes(KUBERNETES)) return null;
    return {
      value: "",
      hmac: createHmac("sha256", this.#key).update(value).digest("hex").slice(0, 32),
    };
  }
}
