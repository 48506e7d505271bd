import type { Micros, NodeIndex } from "../../../../core/kernel/index.js";

interface Silence {
  readonly ends: readonly [NodeIndex, NodeIndex];
  readonly since: Micros;
  /** When TCP has sent again at the latest; infinite while the link is cut. */
  until: Micros;
}

/**
 * Knows for how long each link between servers has carried nothing. Two victims in turn keep their common link cut, and a link that
 * heals stays silent for up to as long as it was cut. Without a limit, that backoff would outlast the run and blame a correct server.
 */
export class SilentLinks {
  readonly #silences = new Map<string, Silence>();

  cut(victims: readonly NodeIndex[], rest: readonly NodeIndex[], now: Micros): void {
    for (const ends of victims.flatMap((one) => rest.map((other) => [one, other] as const))) {
      const key = ends.toSorted((a, b) => a - b).join();
      const earlier = this.#silences.get(key);
      const since = earlier !== undefined && earlier.until >= now ? earlier.since : now;
      this.#silences.set(key, { ends, since, until: Number.POSITIVE_INFINITY });
    }
  }

  /** All cuts end. @param hasBackoff - false if the data is sent again at once, or dropped */
  heal(now: Micros, hasBackoff: boolean): void {
    for (const silence of this.#silences.values())
      if (silence.until === Number.POSITIVE_INFINITY)
        silence.until = hasBackoff ? now + (now - silence.since) : now;
  }

  /** Returns one host of each link that has been silent for longer than `limit`, and forgets those links. */
  takeOverdue(now: Micros, limit: Micros): NodeIndex[] {
    const overdue = [...this.#silences].filter(
      ([, { since, until }]) => until > now && now - since > limit,
    );
    for (const [key] of overdue) this.#silences.delete(key);
    return [...new Set(overdue.map(([, { ends }]) => ends[0]))];
  }
}
