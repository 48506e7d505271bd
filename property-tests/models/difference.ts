/** A difference between a machine and its rules, thrown by the case that finds it. */
export class Difference extends Error {}

/** Runs a case. Returns the difference that ends it, in words; null if there is none. */
export function differenceIn(play: () => void): string | null {
  try {
    play();
    return null;
  } catch (cause) {
    if (cause instanceof Difference) return cause.message;
    throw cause;
  }
}
