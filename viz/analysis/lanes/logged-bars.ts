/** What real logs show of a host between its lines. */
import { printable } from "../../../core/view/index.js";
import { type Absence, absencesOf } from "../incident/index.js";
import { type Timeline, witnessedUntil } from "../timeline/index.js";
import { overlaid } from "./bars.js";
import type { Bar } from "./lane.js";

/** Takes "up" out of a host's bars where no line supports it, and adds the times in which its programs were away. */
export function loggedBars(timeline: Timeline, host: string, bars: readonly Bar[]): readonly Bar[] {
  const until = witnessedUntil(timeline, host);
  const known = bars.flatMap((bar): Bar[] => {
    const [from, to, tone, text] = bar;
    if (tone !== "up" || to <= until) return [bar];
    if (from >= until) return [[from, to, "unknown", "no stop seen"]];
    return [
      [from, until, tone, text],
      [until, to, "unknown", "no more lines"],
    ];
  });
  const away = absencesOf(timeline)
    .filter((absence) => absence.host === host)
    .reduce<readonly Bar[]>((all, one) => overlaid(all, absenceBars(one, timeline)), known);
  // A host that is down takes its programs with it.
  return overlaid(
    away,
    bars.filter(([, , tone]) => tone === "down" || tone === "rebooting"),
  );
}

function absenceBars({ ended, missed, from, to }: Absence, { duration }: Timeline): Bar[] {
  const { program, how } = ended.fields;
  const named = (text: string): string => `${printable(program)} ${text}`.trim();
  const end = Math.min(to, duration);
  if (how === "stopped") return [[from, end, "stopped", named("stopped")]];
  if (how === "silent") return [[from, end, "down", named("not answering")]];
  if (how === "unreachable") return [[from, end, "down", named("cut off")]];
  // Without a witness, it may have run until just before its next start.
  return ended.kind === "node.ended" && missed === undefined
    ? [[from, end, "warn", named("vanished in this time")]]
    : [[from, end, "down", named("vanished")]];
}
