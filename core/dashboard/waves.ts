import {
  type Group,
  hasSeat,
  type NebraskaPolicy,
  paceOf,
  placeOf,
  type Wave,
} from "../models/update/index.js";

/** The waves of a policy in the order in which they open. */
export function wavesOf({ waves = [] }: Pick<NebraskaPolicy, "waves">): Wave[] {
  return waves.toSorted((a, b) => a.at - b.at);
}

/**
 * Returns a function from a host to the index of its wave in `wavesOf`; -1 if it has none. It agrees with `turnOf`, which would
 * search the lists of machines again for each host.
 */
export function waveFinder(group: Group, version: string): (host: string) => number {
  const waves = wavesOf(paceOf(group));
  const members = waves.map(({ machines }) => machines && new Set(machines));
  return (host) => {
    const place = placeOf(host, version);
    return waves.findIndex(
      (wave, i) => hasSeat(wave, host, place) && members[i]?.has(host) !== false,
    );
  };
}
