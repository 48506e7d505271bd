/** A difference between a machine and its rules, thrown by a trial of the machine. */
export class Difference extends Error {}

/** Runs a trial. Returns the difference that ends it, in words; null if there is none. */
export function differenceIn(trial: () => void): string | null {
  try {
    trial();
    return null;
  } catch (cause) {
    if (cause instanceof Difference) return cause.message;
    throw cause;
  }
}
