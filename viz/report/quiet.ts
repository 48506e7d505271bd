import {
  counted,
  fieldsOf,
  formatDuration,
  formatTime,
  printable,
  textOf,
} from "../../core/view/index.js";
import { facts, type Timeline } from "../analysis/timeline/index.js";
import type { Report, ReportQuiet } from "./data.js";

/** Reasons after these are only in the log. */
const REASONS_MAX = 3;

/** Sums up the sleeps of a run whose scenario skips or audits quiet time. */
export function quietOf(timeline: Timeline): Pick<Report, "quiet"> {
  const mode = textOf(fieldsOf(timeline.header.origin.scenario), "quietTime");
  if (mode !== "skip" && mode !== "audit") return {};
  const prevented = new Map<string, ReportQuiet["prevented"][number]>();
  let [sleeps, slept] = [0, 0];
  let since: number | null = null;
  for (const { kind, at, host, data, fields } of facts(timeline, [
    "quiet.began",
    "quiet.ended",
    "quiet.prevented",
  ])) {
    const reason = printable(textOf(data, "reason"));
    if (kind === "quiet.began") {
      sleeps++;
      since = at;
    } else if (kind === "quiet.ended") {
      slept += at - (since ?? at);
      since = null;
    } else if (!prevented.has(reason)) {
      prevented.set(reason, { at: fields.since, host: printable(host), reason });
    }
  }
  slept += timeline.duration - (since ?? timeline.duration);
  return { quiet: { mode, sleeps, slept, prevented: [...prevented.values()] } };
}

/** Says for how long etcd and fleet slept, and why not for longer. */
export function quietSentences({ quiet, duration }: Report): string[] {
  if (quiet === undefined) return [];
  const { mode, sleeps, slept, prevented } = quiet;
  const share = `${formatDuration(slept)} (${Math.floor((100 * slept) / Math.max(1, duration))} %)`;
  const verb = mode === "skip" ? "slept" : "would have slept";
  return [
    sleeps === 0
      ? "quiet time: none in which the whole cluster could sleep"
      : `quiet time: etcd and fleet ${verb} for ${share}, in ${counted(sleeps, "sleep")}`,
    ...prevented
      .slice(0, REASONS_MAX)
      .map(
        ({ at, host, reason }) => `  awake from ${formatTime(at)}: ${host && `${host}: `}${reason}`,
      ),
  ];
}
