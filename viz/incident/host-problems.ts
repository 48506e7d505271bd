import { isTerminated, listNames, textOf } from "../../core/view/index.js";
import { explainStuckHosts, sinceOf } from "../explain/index.js";
import { compareNames, facts, type Timeline } from "../timeline/index.js";
import { versionAt } from "./hosts.js";
import { isImported } from "./imported.js";
import { pluralOf } from "./plural.js";
import type { Problem } from "./problem.js";
import { spanned } from "./spanned.js";

const SECOND = 1_000_000;

/** Releases on which hosts panicked, or from which they went back. */
export function releaseProblems(timeline: Timeline): Problem[] {
  const bad = new Map<
    string,
    { hosts: Set<string>; index: number; at: number; last: number; times: number }
  >();
  for (const { host, data, index, at } of facts(timeline, ["host.down"])) {
    if (textOf(data, "reason") !== "panic") continue;
    const version = versionAt(timeline, host, index);
    const found = bad.get(version) ?? { hosts: new Set(), index, at, last: at, times: 0 };
    bad.set(version, found);
    found.hosts.add(host);
    found.last = at;
    found.times++;
  }
  return [...bad].map(([version, { hosts, index, at, last, times }]) => {
    const names = [...hosts].sort(compareNames);
    const again =
      times > names.length
        ? `, ${times} times in all, because ${names.length === 1 ? "it" : "they"} installed it again each time`
        : "";
    const text = `${listNames(names)} panicked on ${version}${again}`;
    return {
      kind: "release",
      names,
      from: at,
      to: last,
      index,
      spans: [{ from: at, to: last }],
      text,
    };
  });
}

/** Running hosts that wait for an update or for their reboot, together if they wait for the same. */
export function updateProblems(timeline: Timeline): Problem[] {
  // These explanations rely on facts that only the simulator has, such as those of the update service.
  if (isImported(timeline)) return [];
  const up = new Set(
    timeline.latest.hosts.filter(({ power }) => power === "up").map(({ name }) => name),
  );
  const groups = new Map<
    string,
    { readonly names: string[]; readonly from: number; readonly state: string }
  >();
  for (const why of explainStuckHosts(timeline, timeline.duration)) {
    if (!up.has(why.host)) continue;
    const key = `${why.state} ${why.cause}`;
    const group = groups.get(key) ?? {
      names: [],
      from: sinceOf(why) ?? timeline.duration,
      state: why.state,
    };
    groups.set(key, group);
    group.names.push(why.host);
  }
  return [...groups.values()].map(({ names, from, state }) => {
    const index = timeline.seekTime(from);
    const text = `${listNames(names)} ${names.length === 1 ? state : pluralOf(state)}`;
    return { kind: "update", names, from, to: null, index, spans: [{ from, to: null }], text };
  });
}

/** The longest time in which at least half of the hosts were down, if it was more than one. */
export function jointHostProblems(timeline: Timeline): Problem[] {
  const gone = removedHosts(timeline);
  const hosts = timeline.chronicle.hosts.filter(({ name }) => !gone.has(name));
  const changes = hosts.flatMap(({ name, powers }) =>
    powers
      .filter(({ power }) => power !== "up")
      .flatMap(({ from, to }) => [
        { at: from, name, isDown: true },
        { at: to ?? timeline.duration, name, isDown: false },
      ]),
  );
  changes.sort((a, b) => a.at - b.at);
  const down = new Set<string>();
  let best = { names: [""], from: 0, to: 0 };
  for (const [i, { at, name, isDown }] of changes.entries()) {
    if (isDown) down.add(name);
    else down.delete(name);
    const to = changes[i + 1]?.at ?? timeline.duration;
    const isMost = down.size > 1 && down.size >= hosts.length / 2;
    if (isMost && to - at > best.to - best.from) best = { names: [...down], from: at, to };
  }
  const { names, from, to } = best;
  if (to - from < SECOND) return [];
  const text = `${listNames(names.sort(compareNames))} were down at the same time`;
  const end = to === timeline.duration ? null : to;
  return spanned(timeline, "hosts", names, text, [{ from, to: end }]);
}

/** A reboot that takes longer is a problem. */
const REBOOT_MAX = 600 * SECOND;

/** Hosts that were down, but not for an ordinary reboot. */
export function hostProblems(timeline: Timeline): Problem[] {
  const gone = removedHosts(timeline);
  return timeline.chronicle.hosts.flatMap(({ name, powers }) => {
    if (gone.has(name)) return [];
    const spans = powers.filter(({ power, from, to }) => {
      return (
        power === "down" || (power === "rebooting" && (to ?? timeline.duration) - from > REBOOT_MAX)
      );
    });
    return spanned(timeline, "host", [name], `${name} was down`, spans, { why: "down" });
  });
}

/** Hosts that an operator has removed. They are not down, but gone. */
function removedHosts({ latest }: Timeline): ReadonlySet<string> {
  return new Set(latest.hosts.filter(isTerminated).map(({ name }) => name));
}
