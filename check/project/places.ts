/** Finds the project's own file for a path in a container. */
import { basename, dirname, join, posix } from "node:path";

/** A file or folder that is copied or mounted into a container. Both paths are absolute. */
export interface Place {
  readonly inner: string;
  readonly outer: string;
  /** Only something in this folder is copied. */
  readonly isGuess?: boolean;
}

/** If `api/src` becomes `/app/src`, then `api` is probably `/app`. */
export function placesOf(inner: string, outer: string, isGuess = false): Place[] {
  const hasSameName = inner !== "/" && posix.basename(inner) === basename(outer);
  const above = hasSameName ? placesOf(posix.dirname(inner), dirname(outer), true) : [];
  return [...above, { inner, outer, isGuess }];
}

export const isWithin = (folder: string, path: string): boolean =>
  folder === "/" || `${path}/`.startsWith(`${folder}/`);

/** Of the places that contain the path, the nearest wins, then a sure one, and then the one that was added last. */
export function outerOf(places: readonly Place[], path: string): string | undefined {
  const rank = ({ inner, isGuess }: Place): number => 2 * inner.length + (isGuess ? 0 : 1);
  const best = places
    // A guess for the root would claim each path of the system.
    .filter(({ inner, isGuess }) =>
      isGuess && inner === "/" ? path === "/" : isWithin(inner, path),
    )
    .sort((a, b) => rank(a) - rank(b))
    .at(-1);
  return best && join(best.outer, posix.relative(best.inner, path));
}
