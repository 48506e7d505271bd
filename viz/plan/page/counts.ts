import { DAY, type Micros } from "../../../core/kernel/index.js";
import type { Curve, RolloutForecast } from "../../../core/operate/plan/index.js";

/** Hosts that have got there, from `at` on: in 5 %, half and 95 % of the runs at most so many. */
export interface Count {
  readonly at: Micros;
  readonly low: number;
  readonly middle: number;
  readonly high: number;
}

/** Turns a curve, which has a time for each share of the hosts, into numbers of hosts over time. */
export function countsOf({ done, hosts }: RolloutForecast, curve: Curve): Count[] {
  const steps = curve.flatMap(({ high, low, middle }, percent) => {
    const there = done + Math.max(1, Math.ceil((percent / 100) * (hosts - done)));
    // In the futures that are early, more hosts have got there.
    const times = [
      ["high", low],
      ["middle", middle],
      ["low", high],
    ] as const;
    return times.flatMap(([key, at]) => (at === null ? [] : [{ key, at, there }]));
  });
  const counts: Count[] = [{ at: 0, low: done, middle: done, high: done }];
  if (done === hosts) return counts;
  for (const { at, key, there } of steps.sort((a, b) => a.at - b.at || a.there - b.there)) {
    const last = counts.at(-1) as Count;
    if (last.at === at) counts.pop();
    counts.push({ ...last, at, [key]: there });
  }
  return counts;
}

/** Returns the last item that begins at `at` or before. */
export function atTime<T extends { readonly at: Micros }>(items: readonly T[], at: Micros): T {
  return (items.findLast((item) => item.at <= at) ?? items[0]) as T;
}

/** Returns where the time axis of a forecast ends: a little after the last host that gets anywhere. */
export function endOf({ curves }: RolloutForecast): Micros {
  const times = [curves.granted, curves.installed, curves.running].flatMap((curve) =>
    curve.flatMap(({ high, middle }) => [high ?? 0, middle ?? 0]),
  );
  const last = Math.max(...times);
  return last === 0 ? DAY : Math.ceil(last * 1.03);
}
