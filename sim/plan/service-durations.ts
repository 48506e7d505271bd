import type { Assumptions } from "../../core/dashboard/index.js";
import { MINUTE, type Micros } from "../../core/kernel/index.js";
import type { CheckTimes, Dialect } from "../../core/models/update/index.js";
import type { GroupRecord } from "../../core/operate/update-server/index.js";
import type { Durations } from "./initial-hosts.js";
import { TIMES } from "./plan-rollout.js";
import type { PlannedSpan } from "./rollout-plan.js";

/** Where durations come from, in the order of precedence. */
export type Source = "given" | "observed" | "default";

type Part = keyof GroupRecord["observed"];

/** What is known of hosts that differ from real ones, as simulated hosts do. */
export interface HostHabits {
  /** Replaces the times at which update_engine checks. */
  readonly checks?: CheckTimes | undefined;
  /** Replaces the durations that are assumed until updates were observed. */
  readonly guess?: Pick<Assumptions, Part> | undefined;
}

/** Fewer measurements say too little about the other hosts. */
const SAMPLES_MIN = 3;

/** From the start of update_engine to its first check. Zincati checks at once. */
const FIRST_CHECK: PlannedSpan = [2 * MINUTE, 12 * MINUTE];

const sum = (a: PlannedSpan, b: PlannedSpan): PlannedSpan => [a[0] + b[0], a[1] + b[1]];

/** Returns how long the two parts of an update take in a group. */
export function durationsOf(
  observed: GroupRecord["observed"],
  assume: Partial<Assumptions>,
  dialect: Dialect,
  { checks, guess }: HostHabits,
): Record<Part, Durations> & { readonly sources: Record<Part, Source> } {
  const choose = (part: Part, fallback: PlannedSpan): readonly [Durations, Source] => {
    const given = assume[part];
    if (given !== undefined) return [{ span: spanOf(given), samples: [] }, "given"];
    const samples = [...observed[part]];
    if (samples.length < SAMPLES_MIN)
      return [{ span: guess?.[part] ?? fallback, samples: [] }, "default"];
    return [{ span: spanOf(samples), samples }, "observed"];
  };
  const report: PlannedSpan = dialect === "zincati" ? [0, 0] : (checks?.first ?? FIRST_CHECK);
  const [install, ofInstall] = choose("install", sum(TIMES.download, TIMES.install));
  const [reboot, ofReboot] = choose("reboot", sum(TIMES.reboot, report));
  return { install, reboot, sources: { install: ofInstall, reboot: ofReboot } };
}

function spanOf(times: readonly Micros[]): PlannedSpan {
  return [Math.min(...times), Math.max(...times)];
}
