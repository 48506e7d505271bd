import type { Bar } from "./lane.js";

/** Returns at most so many bars: neighbours that are short become one that says how often it changed. */
export function simplified(bars: readonly Bar[], max: number): readonly Bar[] {
  let found = bars;
  for (let shortest = 1_000; found.length > max; shortest *= 4) found = joined(bars, shortest);
  return found;
}

/** Joins runs of neighbours that are each shorter than a time, in µs. */
function joined(bars: readonly Bar[], shortest: number): Bar[] {
  const result: Bar[] = [];
  let run: Bar[] = [];
  const end = (): void => {
    const [first] = run;
    const last = run.at(-1);
    if (first !== undefined && last !== undefined) {
      // Requests that fail now and then must not look like any other change.
      const hasFailures = run.some(([, , tone]) => tone === "failed");
      const many: Bar = hasFailures
        ? [first[0], last[1], "warn", "some requests fail"]
        : [first[0], last[1], "many", `${run.length} changes`];
      result.push(run.length === 1 ? first : many);
    }
    run = [];
  };
  for (const bar of bars) {
    const [from, to] = bar;
    const before = run.at(-1)?.[1] ?? from;
    if (to - from >= shortest || from - before >= shortest) end();
    if (to - from < shortest) run.push(bar);
    else result.push(bar);
  }
  end();
  return result;
}

/** Distributes bars that overlap to rows, in the order in which they begin. The last row takes all that don't fit. */
export function packed(bars: readonly Bar[], rowsMax: number): Bar[][] {
  const rows: Bar[][] = [];
  for (const bar of bars.toSorted((a, b) => a[0] - b[0])) {
    const free = rows.find((row) => (row.at(-1)?.[1] ?? 0) <= bar[0]);
    if (free !== undefined) free.push(bar);
    else if (rows.length < rowsMax) rows.push([bar]);
    else rows.at(-1)?.push(bar);
  }
  return rows;
}

/** Returns the bars `above`, and the parts of those `below` that they don't cover. Both are in order of time. */
export function overlaid(below: readonly Bar[], above: readonly Bar[]): Bar[] {
  const bars = [...above];
  let next = 0;
  for (const [from, to, tone, text] of below) {
    while ((above[next]?.[1] ?? Number.POSITIVE_INFINITY) <= from) next++;
    for (let at = from, i = next; at < to; i++) {
      const [begin, end] = above[i] ?? [to, to];
      if (begin > at) bars.push([at, Math.min(begin, to), tone, text]);
      at = end;
    }
  }
  return bars.sort((a, b) => a[0] - b[0]);
}
