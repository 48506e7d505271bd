import type { AppView, ChannelView, Counts } from "../../../core/dashboard/index.js";
import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import type { Standing } from "../../../core/update-server/index.js";
import { parseTime } from "../../../core/view/index.js";

export const STANDINGS: readonly Standing[] = ["done", "updating", "failed", "waiting", "silent"];

/** Parts per million in one percent. */
export const PERCENT = 10_000;

export const numberText = (count: number): string => Math.round(count).toLocaleString("en");

export const hostsText = (count: number): string =>
  `${numberText(count)} ${Math.round(count) === 1 ? "host" : "hosts"}`;

export const shareText = (ppm: number): string => `${ppm / PERCENT}\u00a0%`;

export const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const totalOf = (counts: Counts): number =>
  STANDINGS.reduce((sum, standing) => sum + counts[standing], 0);

const UNITS = [
  [DAY, "d"],
  [HOUR, "h"],
  [MINUTE, "m"],
  [SECOND, "s"],
] as const;

/** `1 d 30 m`. `readDuration` gives the same value back, so a form doesn't change what nobody has touched. */
export function durationText(duration: Micros): string {
  let rest = duration;
  const parts = UNITS.flatMap(([size, unit]) => {
    const count = size === SECOND ? rest / size : Math.floor(rest / size);
    rest %= size;
    return count === 0 ? [] : `${count} ${unit}`;
  });
  return parts.join(" ") || "0 s";
}

/** A duration, rounded to what matters at its length. */
export function roughly(duration: Micros): string {
  const step = duration >= DAY ? HOUR : duration >= MINUTE ? MINUTE : SECOND;
  return durationText(Math.round(duration / step) * step).replaceAll(" ", "\u00a0");
}

/** Reads `90m`, `1.5 h` or `1 h 30 min`. Null for anything else, also for a number without a unit, except 0. */
export function readDuration(text: string): Micros | null {
  const compact = text
    .replace(/\s*([a-z]+)\s*/g, "$1")
    .replaceAll("min", "m")
    .trim();
  return /^0$|[a-z]$/.test(compact) ? parseTime(compact) : null;
}

/** Channels for different processors may have the same name. */
export function channelName(app: AppView, { id, name, arch }: ChannelView): string {
  const isShared = app.channels.some((other) => other.name === name && other.id !== id);
  return isShared ? `${name} (${arch})` : name;
}

export function versionOf(app: AppView, releaseId: string | null | undefined): string | undefined {
  return app.releases.find(({ id }) => id === releaseId)?.version;
}
