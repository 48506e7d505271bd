import { MINUTE, type Micros } from "../../../core/kernel/index.js";
import { PlanRunner } from "../../../sim/plan/index.js";
import type { Report, Suite } from "../suite.js";
import { witnessFile } from "../witness.js";
import { openPlan } from "./staged-plan.js";

const FILE = "fcos/updates-history.json";
const HOSTS = 10_000;
/** Greatest difference between the share of hosts and that of the time, in points. */
const TOLERANCE = 1.5;

/** The planner's hosts, offered every release that Fedora CoreOS has rolled out over a time. */
export const fcosRollouts: Suite = {
  name: "fcos",
  about: "planned rollouts of Fedora CoreOS, against the history of its streams up to 2024",
  run(dataDir, report) {
    const text = witnessFile(dataDir, FILE, report);
    if (text === null) return;
    for (const rollout of rolloutsOf(JSON.parse(text) as Revision[])) compare(rollout, report);
  },
};

interface Revision {
  readonly stream: string;
  readonly committed_at: string;
  readonly releases: readonly {
    readonly version: string;
    readonly rollout?: {
      readonly start_epoch?: number;
      readonly duration_minutes?: number;
      readonly start_percentage?: number;
    };
  }[];
}

interface Rollout {
  readonly name: string;
  readonly start: number;
  readonly minutes: number;
  readonly share: number;
  /** Minutes until the release was withdrawn; null if it never was. */
  withdrawn: number | null;
}

/** Returns all releases with a duration. One that disappears from its stream before its end was withdrawn. */
function rolloutsOf(revisions: readonly Revision[]): readonly Rollout[] {
  const found = new Map<string, Rollout>();
  const open = new Map<string, Rollout>();
  const sorted = [...revisions].sort(
    (a, b) => Date.parse(a.committed_at) - Date.parse(b.committed_at),
  );
  for (const { committed_at, releases, stream } of sorted) {
    const now = Date.parse(committed_at) / 1_000;
    for (const [name, rollout] of open) {
      if (!name.startsWith(`${stream} `)) continue;
      if (releases.some(({ version }) => name === `${stream} ${version}`)) continue;
      const elapsed = (now - rollout.start) / 60;
      if (elapsed < rollout.minutes) rollout.withdrawn = Math.max(0, elapsed);
      open.delete(name);
    }
    for (const { rollout, version } of releases) {
      const name = `${stream} ${version}`;
      const { duration_minutes: minutes, start_epoch: start, start_percentage = 0 } = rollout ?? {};
      if (minutes === undefined || start === undefined) open.delete(name);
      else {
        const each = { name, start, minutes, share: start_percentage, withdrawn: null };
        open.set(name, each);
        found.set(name, each);
      }
    }
  }
  return [...found.values()];
}

function compare({ minutes, name, share, withdrawn }: Rollout, report: Report): void {
  const times = offersOf(minutes, share);
  const moments = withdrawn === null ? [minutes / 4, minutes / 2, minutes] : [withdrawn];
  const wrong = moments.flatMap((elapsed) => {
    const offered = countUntil(times, elapsed * MINUTE) / HOSTS;
    const expected = share + (1 - share) * (elapsed / minutes);
    if (Math.abs(offered - expected) * 100 <= TOLERANCE) return [];
    return [`${expected} of the hosts after ${elapsed} min, not ${offered}`];
  });
  if (wrong.length === 0) report.pass();
  else {
    const input = `${minutes} min from ${share}`;
    report.fail({ name, input, expected: "shares as in the plan", actual: wrong.join("; ") });
  }
}

const known = new Map<string, Float64Array>();

/** Returns from when the hosts may have a release, sorted. Only duration and first share matter, and most releases have the same. */
function offersOf(minutes: number, share: number): Float64Array {
  const key = `${minutes} ${share}`;
  let times = known.get(key);
  if (times === undefined) {
    const throttle = { over: minutes * MINUTE, from: Math.round(share * 1_000_000) };
    const plan = openPlan(HOSTS, MINUTE, { family: "fedora-coreos", policy: { throttle } });
    times = new PlanRunner(plan).run(1).offered.slice().sort();
    known.set(key, times);
  }
  return times;
}

function countUntil(times: Float64Array, limit: Micros): number {
  const index = times.findIndex((time) => time > limit);
  return index < 0 ? times.length : index;
}
