import { createHmac, timingSafeEqual } from "node:crypto";

/** A public key of a host: its type, and the key in wire format. */
export interface HostKey {
  readonly type: string;
  readonly key: Buffer;
}

/** The entries for one host in known_hosts files. */
export interface KnownHost {
  readonly keys: readonly HostKey[];
  /** Keys that must be refused, even if another line has them. */
  readonly revoked: readonly Buffer[];
}

/**
 * Finds a host in the text of known_hosts files, with the rules of sshd(8): plain and hashed names,
 * `[host]:port`, the wildcards `*` and `?`, negation, and `@revoked`. `@cert-authority` is ignored, because
 * ssh2 does not support host certificates.
 */
export function knownHost(text: string, host: string, port: number): KnownHost {
  const name = knownName(host, port);
  const keys: HostKey[] = [];
  const revoked: Buffer[] = [];
  for (const line of text.split("\n")) {
    const words = line.trim().split(/\s+/);
    if (words[0] === undefined || words[0] === "" || words[0].startsWith("#")) continue;
    const marker = words[0].startsWith("@") ? words.shift() : undefined;
    const [patterns, type, base64] = words;
    if (patterns === undefined || type === undefined || base64 === undefined) continue;
    if (!matches(patterns, name)) continue;
    const key = Buffer.from(base64, "base64");
    if (marker === "@revoked") revoked.push(key);
    else if (marker === undefined) keys.push({ type, key });
  }
  return { keys, revoked };
}

/** The name of a host and port in known_hosts files. */
export function knownName(host: string, port: number): string {
  return port === 22 ? host : `[${host}]:${port}`;
}

function matches(patterns: string, name: string): boolean {
  if (patterns.startsWith("|1|")) return matchesHashed(patterns, name);
  let found = false;
  for (const pattern of patterns.toLowerCase().split(",")) {
    const negated = pattern.startsWith("!");
    if (!glob(negated ? pattern.slice(1) : pattern, name.toLowerCase())) continue;
    if (negated) return false;
    found = true;
  }
  return found;
}

/** Compares a name with a hashed pattern, `|1|salt|hash`: HMAC-SHA1 of the name with the salt as key. */
function matchesHashed(pattern: string, name: string): boolean {
  const [, , salt, hash] = pattern.split("|");
  if (salt === undefined || hash === undefined) return false;
  const expected = Buffer.from(hash, "base64");
  const found = createHmac("sha1", Buffer.from(salt, "base64")).update(name).digest();
  return expected.length === found.length && timingSafeEqual(expected, found);
}

function glob(pattern: string, text: string): boolean {
  const source = pattern.replace(/[.+^${}()|[\]\\]/g, "\\$&").replace(/\*/g, ".*");
  return new RegExp(`^${source.replace(/\?/g, ".")}$`).test(text);
}

/** Signature algorithms to offer, so that the host presents a key of a type that is known. */
export function hostKeyAlgorithms(keys: readonly HostKey[]): string[] {
  const algorithms = keys.flatMap(({ type }) =>
    type === "ssh-rsa" ? ["rsa-sha2-512", "rsa-sha2-256"] : [type],
  );
  return [...new Set(algorithms)];
}
