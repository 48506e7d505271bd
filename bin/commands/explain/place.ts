import { existsSync } from "node:fs";
import { parseTime } from "../../../core/view/index.js";
import { refuseIn } from "../../terminal/refuse.js";

/** What is explained, and when. */
export interface Place {
  readonly path: string;
  readonly at: number | null;
  /** The time as it is written. */
  readonly time: string | null;
  readonly seq: number | null;
}

/** Splits `FILE@TIME` and `FILE#SEQ`, and `FILE#@TIME` as `orrery replay` has it. */
export function parsePlace(address: string): Place {
  const [, file = "", seq = ""] = /^(.+)#(\d+)$/.exec(address) ?? [];
  if (file !== "" && !existsSync(address))
    return { path: file, at: null, time: null, seq: Number(seq) };
  const split = existsSync(address) ? undefined : splitAtTime(address);
  if (split === undefined) return { path: address, at: null, time: null, seq: null };
  return { ...split, at: parseTime(split.time), seq: null };
}

/** The place that an address names, at the time of `--at` if there is one. */
export function placeAt(address: string, time: string | undefined): Place {
  const place = parsePlace(address);
  if (time === undefined) return place;
  if (place.time !== null || place.seq !== null)
    return refuseIn(address, "a moment beside --at", "one moment", "Leave out one of them.");
  return { ...place, time: time.trim(), at: parseTime(time.trim()) };
}

/** Names of files and pasted times may both have an `@`. */
function splitAtTime(
  address: string,
): { readonly path: string; readonly time: string } | undefined {
  const splits = [...address.matchAll(/(?<=.)#?@/g)].map(({ 0: mark, index }) => ({
    path: address.slice(0, index),
    time: address.slice(index + mark.length).trim(),
  }));
  return (
    splits.findLast(({ path }) => path === "-" || existsSync(path)) ??
    // A shipped scenario is no file.
    splits.findLast(({ time }) => /^\w+$|^\d[^/]*:\d\d/.test(time) || parseTime(time) !== null)
  );
}

export function hostNamed(target: string, names: readonly string[]): string {
  const name = target.replace(/^host\//, "");
  if (names.includes(name)) return name;
  const isTime = /^@|\d:\d\d/.test(target);
  const advice = isTime
    ? `To explain a moment, append its time to the path, as in logs/@${target.replace(/^@/, "")}`
    : `The hosts are ${some(names)}.`;
  return refuseIn(target, `no host ${name}`, "host/NAME or unit/NAME", advice);
}

export function some(names: readonly string[]): string {
  return `${names.slice(0, 10).join(", ")}${names.length > 10 ? ", …" : ""}`;
}
