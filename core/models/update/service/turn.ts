import { createHash, hashNumber, hashText, type Micros } from "../../../kernel/index.js";
import type { Throttle, Wave } from "../../../rules/policy/index.js";

/** All hosts of a group, as a share in ppm. */
const ALL = 1_000_000;

/**
 * Returns a host's place among all hosts that get a version, from 0 to 999,999. It is a hash, so the places are spread
 * evenly, and the hosts come in another order for each version. With few hosts, a small share may have none of them.
 */
export function placeOf(host: string, version: string): number {
  const hash = createHash();
  hashText(hash, version);
  hashText(hash, " ");
  hashText(hash, host);
  return Math.floor((hashNumber(hash) * ALL) / 0x1_0000_0000);
}

/**
 * Returns how long a host has to wait after its channel got the version: until the first wave that has a place for it, or
 * until the throttle lets it pass. Null if no wave has one. Waves take precedence over a throttle.
 */
export function turnOf(
  { waves, throttle }: { readonly waves?: readonly Wave[]; readonly throttle?: Throttle },
  host: string,
  version: string,
): Micros | null {
  if (waves !== undefined) {
    const place = placeOf(host, version);
    let turn: Micros | null = null;
    for (const { at, share, machines } of waves) {
      if (place >= share || machines?.includes(host) === false) continue;
      if (turn === null || at < turn) turn = at;
    }
    return turn;
  }
  if (throttle === undefined || throttle.from >= ALL) return 0;
  const missing = placeOf(host, version) + 1 - throttle.from;
  return missing <= 0 ? 0 : Math.ceil((throttle.over / (ALL - throttle.from)) * missing);
}
