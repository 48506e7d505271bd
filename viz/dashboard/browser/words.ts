import type { AppView, ChannelView, Counts } from "../../../core/dashboard/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import type { ReleaseProgress } from "../../../core/operate/update-server/index.js";
import {
  formatCount,
  listNames,
  parseTime,
  plural,
  roughDuration,
} from "../../../core/view/index.js";

export const STANDINGS: readonly ReleaseProgress[] = [
  "done",
  "updating",
  "failed",
  "waiting",
  "silent",
];

/** Parts per million in one percent. */
export const PERCENT = 10_000;

export const hostsText = (count: number): string =>
  `${formatCount(count)} ${plural(Math.round(count), "host")}`;

export const shareText = (ppm: number): string => `${ppm / PERCENT}\u00a0%`;

export const totalOf = (counts: Counts): number =>
  STANDINGS.reduce((sum, standing) => sum + counts[standing], 0);

/** `roughDuration`, which no line break divides. */
export const roughly = (duration: Micros): string =>
  roughDuration(duration).replaceAll(" ", "\u00a0");

/** The units of `parseTime`, by the words that people write for them. */
const UNIT_WORDS: readonly (readonly [words: RegExp, unit: string])[] = [
  [/^sec(?:ond)?s?$/, "s"],
  [/^min(?:ute)?s?$/, "m"],
  [/^h(?:ou)?rs?$/, "h"],
  [/^days?$/, "d"],
];

/** Reads `90m`, `1.5 h`, `2 weeks` or `1 hour and 30 min`. Null for anything else, also for a number without a unit, except 0. */
export function readDuration(text: string): Micros | null {
  const compact = text
    .toLowerCase()
    .replace(/(\d+(?:\.\d+)?)\s*(?:weeks?|w)\b/g, (_, weeks) => `${7 * Number(weeks)}d`)
    .replace(/,\s+(?:and\s+)?|\s+and\s+/g, " ")
    .replace(
      /\s*([a-z]+)\s*/g,
      (_, word: string) => UNIT_WORDS.find(([words]) => words.test(word))?.[1] ?? word,
    )
    .trim();
  return /^0$|[a-z]$/.test(compact) ? parseTime(compact) : null;
}

/** Channels for different processors may have the same name. */
export function channelName(app: AppView, { id, name, arch }: ChannelView): string {
  const isShared = app.channels.some((other) => other.name === name && other.id !== id);
  return isShared ? `${name} (${arch})` : name;
}

const everyGroup = (groups: readonly string[]): string =>
  `every group and processor${groups.length > 1 ? `: ${listNames(groups)}` : ""}`;

/** The consequences of a resume after a halt. */
export const resumeText = (version: string, groups: readonly string[]): string =>
  `The halt and its resume apply to ${everyGroup(groups)}. More hosts get ${version}, silent hosts give up their places, and failures are counted from zero.`;

export const abortText = (version: string, groups: readonly string[]): string =>
  `An abort applies to ${everyGroup(groups)}. No further host gets ${version}, and hosts that have installed it keep it. An aborted rollout cannot be resumed.`;

export function versionOf(app: AppView, releaseId: string | null | undefined): string | undefined {
  return app.releases.find(({ id }) => id === releaseId)?.version;
}
