/** Where a program has made a call. */
export interface Site {
  /** The user's own line, such as `app.mjs:12`; "" if that is not known. */
  readonly place: string;
  /** All lines outside the standard library, the innermost first. Those of a package begin with its name. */
  readonly frames: readonly string[];
  /** The addresses in stripped code that no log has. They only tell the points of a sweep apart. */
  readonly hidden?: readonly string[];
}

export const NO_SITE: Site = { place: "", frames: [] };

const FRAMES_MAX = 5;

/**
 * The frames that a story shows, the innermost first, with the user's line. The first of each package and then of each file
 * have priority, because a wrapper would otherwise take all the room from its caller, whose line is wrong.
 */
export function tellingFrames({ place, frames }: Site): string[] {
  const distinct = [...new Set(frames)];
  const firstOfEach = (rest: RegExp): string[] => {
    const keys = distinct.map((frame) => frame.replace(rest, ""));
    return distinct.filter((_, i) => keys.indexOf(keys[i] ?? "") === i);
  };
  const chosen = [
    ...new Set([...firstOfEach(/[/:].*/), ...firstOfEach(/:\d+$/), ...distinct]),
  ].slice(0, FRAMES_MAX);
  return distinct.filter((frame) => frame === place || chosen.includes(frame));
}
