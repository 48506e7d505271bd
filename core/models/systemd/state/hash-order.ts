import { createHash, hashHex, hashText, hashWord } from "../../../kernel/index.js";
import type { SystemdState } from "./state.js";

/**
 * Sorts names in the order of systemd's hash tables. That order decides which of several
 * conflicting jobs is dropped. It depends on a key that systemd chooses at random at boot, so every
 * order can occur. Without a key the names keep their order of insertion.
 */
export function hashOrder<Name extends string>(
  { hashKey }: SystemdState,
  names: Iterable<Name>,
): Iterable<Name> {
  if (hashKey === undefined) return names;
  const ranked = [...names].map((name) => ({ name, rank: rankOf(hashKey, name) }));
  ranked.sort((left, right) => (left.rank < right.rank ? -1 : 1));
  return ranked.map(({ name }) => name);
}

function rankOf(key: number, name: string): string {
  const hash = createHash();
  hashWord(hash, key);
  hashText(hash, name);
  return hashHex(hash);
}
