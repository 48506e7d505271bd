import { findAnomaly, ISOLATIONS } from "../core/clients/transactions/index.js";
import { execute, type Plan } from "../core/clients/transactions/testing/store.js";
import { createGenerator, nextBelow } from "../core/kernel/index.js";
import { print, secondsOf } from "./report.js";

const SIZES = [2_000, 20_000] as const;
/** As in the built-in client, a list gets a few appends, and is then replaced. */
const LISTS = { inUse: 5, transactionsEach: 4 } as const;

/** Measures how the time of the checker of transactions grows with a history that has no anomaly. */
export function benchTransactions(): void {
  console.log(`transactions: histories of ${SIZES.join(" and ")}`);
  const random = createGenerator(1, "transactions");
  const planOf = (_: unknown, i: number): Plan => ({
    steps: Array.from({ length: 1 + nextBelow(random, 4) }, () => ({
      op: nextBelow(random, 2) === 0 ? "read" : "append",
      key: Math.floor(i / LISTS.transactionsEach) + nextBelow(random, LISTS.inUse),
    })),
    commits: true,
    isSilent: nextBelow(random, 50) === 0,
    lag: 0,
  });
  const turns = Array.from({ length: 1_000 }, () => nextBelow(random, 12));
  for (const level of ISOLATIONS) {
    const [short = 0, long = 0] = SIZES.map((length) => {
      // Both sizes get the same work at a stretch, so that the collector and other processes disturb them alike.
      const histories = Array.from({ length: SIZES[1] / length }, () =>
        execute(level, Array.from({ length }, planOf), turns),
      );
      const seconds = secondsOf(5, () => {
        if (histories.some((each) => findAnomaly(each, level))) throw new Error("a false alarm");
      });
      return seconds / histories.length;
    });
    const [shortMs, longMs] = [short, long].map((seconds) => (seconds * 1000).toFixed(0));
    print(level, `${shortMs} ms and ${longMs} ms, ${(long / short).toFixed(1)} times`);
  }
}
