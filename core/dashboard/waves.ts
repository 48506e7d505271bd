import { type NebraskaPolicy, placeOf, type Wave } from "../models/update/index.js";

/** The waves of a policy in the order in which they open. */
export function wavesOf({ waves = [] }: NebraskaPolicy): Wave[] {
  return waves.toSorted((a, b) => a.at - b.at);
}

/**
 * Returns a function from a host to the index of its wave; -1 if it has none. It agrees with `turnOf`, which would search
 * the lists of machines again for each host.
 */
export function waveFinder(waves: readonly Wave[], version: string): (host: string) => number {
  const members = waves.map(({ machines }) => machines && new Set(machines));
  return (host) => {
    const place = placeOf(host, version);
    for (let i = 0; i < waves.length; i++) {
      if (place < (waves[i] as Wave).share && members[i]?.has(host) !== false) return i;
    }
    return -1;
  };
}
