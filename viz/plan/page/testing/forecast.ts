import { DAY, HOUR, MINUTE } from "../../../../core/kernel/index.js";
import { type Curve, type RolloutForecast, rangeOf } from "../../../../core/operate/plan/index.js";

/** Returns a forecast in which one host after the other updates, evenly over three days. */
export function evenForecast(
  hosts: number,
  more: Partial<RolloutForecast> & { readonly name?: (host: number) => string } = {},
): RolloutForecast {
  const { name = (host) => `host-${host + 1}`, ...rest } = more;
  const all = 3 * DAY;
  const curve = (after: number): Curve =>
    Array.from({ length: 101 }, (_, percent) => {
      const middle = (percent / 100) * all + after;
      return { low: 0.9 * middle, middle, high: 1.1 * middle };
    });
  const times = (after: number) =>
    // Neighbours don't follow each other.
    Array.from({ length: hosts }, (_, host) => (((host * 7919) % hosts) / hosts) * all + after);
  const exactly = (value: number) => rangeOf([value]);
  return {
    format: 1,
    verdict: "done",
    unknown: [],
    hangs: [],
    troubles: [],
    version: "2.0.0",
    policy: "careful",
    start: Date.UTC(2026, 0, 5, 9) * 1_000,
    futures: 100,
    seed: 1,
    hosts,
    pods: 10 * hosts,
    done: 0,
    horizon: 365 * DAY,
    half: exactly(all / 2),
    all: exactly(all),
    unfinishedPpm: 0,
    missing: exactly(0),
    failures: null,
    windows: null,
    bad: { foundAfter: 5 * HOUR, running: exactly(7), installed: exactly(2) },
    without: [],
    waits: [{ wait: "cap", ppm: 1_000_000 }],
    away: { most: exactly(2), zones: [{ zone: "a", hosts, most: exactly(2) }] },
    quorum: {
      members: 3,
      needed: 2,
      down: [],
      margin: exactly(0),
      marginZero: exactly(HOUR),
      lostPpm: 0,
    },
    never: [],
    remarks: [],
    limits: [],
    curves: { granted: curve(0), installed: curve(HOUR), running: curve(2 * HOUR) },
    moreExamples: [],
    example: {
      seed: 1,
      harms: [],
      names: Array.from({ length: hosts }, (_, host) => name(host)),
      zones: Array.from({ length: hosts }, () => "a"),
      granted: times(0),
      installed: times(HOUR),
      drained: times(2 * HOUR - 6 * MINUTE),
      down: times(2 * HOUR - 5 * MINUTE),
      up: times(2 * HOUR),
    },
    assumptions: [{ what: "reboot", value: "5 min", flag: "--reboot" }],
    leftOut: [],
    warnings: [],
    rules: [{ what: "at once", value: "2 hosts" }],
    timezone: "UTC",
    ...rest,
  };
}
