import { createHash, hashNumber, hashText, type Micros } from "../../../kernel/index.js";
import type { Throttle, Wave } from "../../../rules/policy/index.js";
import type { FittedWave, Group } from "./state.js";

/** All hosts of a group, as a share in ppm. */
const ALL = 1_000_000;

/**
 * Returns a host's place among all hosts that get a version, from 0 to 999,999. It is a hash, so the places are spread
 * evenly, and the hosts come in another order for each version. A share of the places has only roughly that share of the hosts, unless
 * `fitWaves` has corrected it.
 */
export function placeOf(host: string, version: string): number {
  const hash = createHash();
  hashText(hash, version);
  hashText(hash, " ");
  hashText(hash, host);
  return Math.floor((hashNumber(hash) * ALL) / 0x1_0000_0000);
}

/** The hosts that have begun a release, and the waves in which they did. */
interface Begun {
  readonly begun: ReadonlySet<string>;
  readonly waves: readonly FittedWave[];
}

/** Whether a wave has a place for a host that its `machines` allow. */
export const hasSeat = ({ share, early }: FittedWave, host: string, place: number): boolean =>
  place < share || early?.includes(host) === true;

/**
 * Moves the border of each wave, so that it has its share of these hosts: rounded down, but at least one host. Hosts that have
 * begun stay in their waves, and take seats there.
 */
export function fitWaves(
  waves: readonly Wave[],
  hosts: readonly string[],
  version: string,
  before: Begun = { begun: new Set(), waves: [] },
): FittedWave[] {
  const placed = hosts.map((host) => ({ host, place: placeOf(host, version) }));
  return waves.map((wave, index) => {
    if (wave.share === 0 || wave.share >= ALL) return wave;
    const named = wave.machines && new Set(wave.machines);
    const own = named ? placed.filter(({ host }) => named.has(host)) : placed;
    const seats = Math.max(1, Math.floor((wave.share * own.length) / ALL));
    const last = before.waves[index];
    const { staying = [], others = [] } = Object.groupBy(own, ({ host, place }) =>
      before.begun.has(host) && (last === undefined || hasSeat(last, host, place))
        ? "staying"
        : "others",
    );
    const places = Int32Array.from(others, ({ place }) => place).sort();
    const share = places[Math.max(0, seats - staying.length)] ?? ALL;
    const early = staying.filter(({ place }) => place >= share).map(({ host }) => host);
    return { ...wave, share, ...(early.length > 0 && { early }) };
  });
}

/** What decides the turns of a group's hosts. */
export const paceOf = ({ policy, seating }: Group): Pace => seating ?? policy;

interface Pace {
  readonly waves?: readonly FittedWave[];
  readonly throttle?: Throttle;
}

/**
 * Returns how long a host has to wait after its channel got the version: until the first wave that has a place for it, or
 * until the throttle lets it pass. Null if no wave has one. Waves take precedence over a throttle.
 */
export function turnOf({ waves, throttle }: Pace, host: string, version: string): Micros | null {
  if (waves !== undefined) {
    const place = placeOf(host, version);
    let turn: Micros | null = null;
    for (const wave of waves) {
      if (!hasSeat(wave, host, place) || wave.machines?.includes(host) === false) continue;
      if (turn === null || wave.at < turn) turn = wave.at;
    }
    return turn;
  }
  if (throttle === undefined || throttle.from >= ALL) return 0;
  const missing = placeOf(host, version) + 1 - throttle.from;
  return missing <= 0 ? 0 : Math.ceil((throttle.over / (ALL - throttle.from)) * missing);
}
