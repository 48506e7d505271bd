import { printable, type Since } from "../../../core/view/index.js";
import { servedWords } from "../explain/index.js";
import { phraseOf, type ServiceHistory, servedStanding, type Timeline } from "../timeline/index.js";
import { simplified } from "./bars.js";
import type { Bar, Lane, Tone } from "./lane.js";

const GROUPS_MAX = 20;
const HOSTS_MAX = 12;
const BARS_MAX = 80;

/** By the status of a rollout, or the standing of a host. */
const TONES: ReadonlyMap<string, Tone> = new Map([
  ["running", "member"],
  ["updating", "member"],
  ["done", "active"],
  ["paused", "warn"],
  ["stalled", "bad"],
  ["halted", "bad"],
  ["failed", "bad"],
]);

/** The lanes of an update service: its operators, the rollouts of each group, and some hosts, those of `special` first. */
export function serviceLanes(
  timeline: Timeline,
  history: ServiceHistory,
  special: ReadonlySet<string>,
): Lane[] {
  const lane = (name: string, group: Lane["group"], bars: readonly Bar[]): Lane => ({
    name: printable(name),
    group,
    bars: simplified(bars, BARS_MAX),
    isPlain: false,
  });
  const barsOf = (all: readonly (Since & { readonly status: string; readonly text: string })[]) =>
    all
      .filter(({ text }, i) => text !== all[i - 1]?.text)
      .map(
        ({ at, status, text }, i, some): Bar => [
          Math.max(0, at),
          some[i + 1]?.at ?? timeline.duration,
          TONES.get(status) ?? "removed",
          printable(text),
        ],
      )
      .filter(([from, to], i, some) => to > from || i === some.length - 1);
  const phasesOf = (key: string) =>
    history.rollouts
      .filter(({ groupKey }) => groupKey === key)
      .flatMap(({ phases, version }) =>
        phases.map((phase) => ({ ...phase, text: `${version} ${phase.status}` })),
      );
  const groups = new Map(history.rollouts.map(({ groupKey, group }) => [groupKey, group]));
  const known = history.hosts();
  const byName = new Map(known.map((host) => [host.name, host]));
  const chosen = new Set([...[...special].flatMap((name) => byName.get(name) ?? []), ...known]);
  const hosts = [...chosen].slice(0, HOSTS_MAX).map(({ id, name, groupKey }) => {
    const moments = [...(history.histories.get(id) ?? []), ...phasesOf(groupKey)].sort(
      (a, b) => a.index - b.index,
    );
    const states = moments.flatMap(({ index, at }) => {
      const host = history.host(id, index);
      if (host === undefined) return [];
      const status = servedStanding(host, history.rolloutOf(host.groupKey, index));
      return {
        index,
        at,
        status,
        text: servedWords(history, host, index).join(", because "),
      };
    });
    return lane(name, "host", barsOf(states));
  });
  const changes = history.changes.map(
    (fact): Bar => [fact.at, fact.at, "action", phraseOf(timeline, fact)],
  );
  return [
    lane("operator", "cluster", changes),
    ...[...groups]
      .slice(-GROUPS_MAX)
      .map(([key, name]) => lane(name, "cluster", barsOf(phasesOf(key)))),
    ...hosts,
  ];
}
