import type {
  GroupView,
  Overview,
  RolloutSummary,
  StrayView,
} from "../../../core/dashboard/index.js";
import { counted, plural } from "../../../core/view/index.js";
import { hostsText, totalOf } from "./words.js";

export type Tone = "good" | "active" | "warn" | "bad" | "plain";

/** The states of a rollout, the most urgent first. */
export const TONES = {
  halted: "bad",
  stalled: "warn",
  paused: "warn",
  running: "active",
  done: "good",
  aborted: "plain",
  replaced: "plain",
} as const;

export function stateOf({ status, isStalled, counts }: RolloutSummary): readonly [string, Tone] {
  const state = status === "running" && isStalled ? "stalled" : status;
  return [state, state === "done" && counts.done < totalOf(counts) ? "plain" : TONES[state]];
}

/** The rollouts that have not ended, the most urgent first. */
export function openRollouts(rollouts: readonly RolloutSummary[]): RolloutSummary[] {
  return ["halted", "stalled", "paused", "running"].flatMap((state) =>
    rollouts
      .filter((rollout) => stateOf(rollout)[0] === state)
      .sort((a, b) => b.counts.failed - a.counts.failed),
  );
}

/** The refusals that last until somebody acts. To wait for a reboot slot is usual. */
export const unservedOf = (strays: readonly StrayView[]): StrayView[] =>
  strays.filter(({ reason }) => reason !== "no-slot");

/** The most urgent thing that is true now. It is only good if every host is known to run its release. */
export function verdictOf({
  apps,
  rollouts,
  problems,
  strays,
  mode,
  cluster,
}: Overview): readonly [string, Tone] {
  if (cluster?.violations.length) return ["An invariant is violated", "bad"];
  if (cluster?.etcd && cluster.etcd.up * 2 <= cluster.etcd.voters) {
    return ["etcd has no quorum", "bad"];
  }
  const open = openRollouts(rollouts).filter(
    ({ status, counts }) => status !== "running" || totalOf(counts) > 0,
  );
  const [first] = open;
  if (first !== undefined) {
    const [state, tone] = stateOf(first);
    const alike = open.filter((rollout) => stateOf(rollout)[0] === state);
    if (alike.some(({ appId, version }) => appId !== first.appId || version !== first.version))
      return [`${alike.length} rollouts are ${state}`, tone];
    if (alike.length > 1) return [`${first.version} is ${state} in ${alike.length} groups`, tone];
    return [`The rollout of ${first.version} to ${first.group} is ${state}`, tone];
  }
  const groups = apps.flatMap((app) => app.groups);
  const sum = (count: (group: (typeof groups)[number]) => number) =>
    groups.reduce((total, group) => total + count(group), 0);
  const are = (count: number) => `${hostsText(count)} ${plural(count, "is", "are")}`;
  const all = sum(({ counts }) => totalOf(counts));
  const findings: readonly (readonly [number, (count: number) => string, Tone])[] = [
    [
      mode === "service" ? problems.length : 0,
      (count) => `The server reports ${counted(count, "problem")}`,
      "bad",
    ],
    [sum(({ counts }) => counts.failed), (n) => `The update has failed on ${hostsText(n)}`, "warn"],
    [
      cluster?.hosts.filter(({ power }) => power !== "up").length ?? 0,
      (n) => `${are(n)} not up`,
      "warn",
    ],
    [sum(({ counts }) => counts.updating), (n) => `${are(n)} updating`, "active"],
    [sum(({ counts }) => counts.silent), (n) => `${are(n)} silent`, "warn"],
    [unservedOf(strays).length, () => "Some hosts are refused", "warn"],
    [Number(rollouts[0]?.status === "aborted"), () => "The last rollout was aborted", "plain"],
    [
      sum((group) => (group.version === null ? totalOf(group.counts) : 0)),
      (n) => `${are(n)} offered no release`,
      "plain",
    ],
    [sum(({ counts }) => counts.waiting), (n) => `${are(n)} waiting`, "plain"],
    [all, (n) => `${n === 1 ? "" : "All "}${are(n)} up to date`, "good"],
    [cluster?.hosts.length ?? 0, (n) => `${are(n)} up`, "plain"],
  ];
  const found = findings.find(([count]) => count > 0);
  return found ? [found[1](found[0]), found[2]] : ["No host has checked for updates yet", "plain"];
}

/** Names the open rollouts of some groups, which a change is about to end; false if there are none. */
export function endedText(
  rollouts: readonly RolloutSummary[],
  groups: readonly Pick<GroupView, "rollout">[],
): string | false {
  const ended = openRollouts(rollouts)
    .filter(({ id }) => groups.some(({ rollout }) => rollout === id))
    .map(({ status, version, group }) => `the ${status} rollout of ${version} to ${group}`);
  return ended.length > 0 && `This ends ${new Intl.ListFormat("en").format(ended)}.`;
}
