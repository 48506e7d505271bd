import { VERDICT_WORDS, type Verdict } from "../../../core/kernel/index.js";
import { widthOf } from "../../../core/text/words/index.js";
import { formatDuration, formatTime, isTerminated, printable } from "../../../core/view/index.js";
import { isImported } from "../../analysis/incident/index.js";
import {
  clientOf,
  daemonHistoryOf,
  drainHistoryOf,
  driverHistoryOf,
  hasOnlyDaemons,
  isPowerUnknown,
  ServiceHistory,
  subjectsOf,
} from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Span, type Style, span, toWidth } from "../cells.js";
import type { Membership } from "../findings.js";
import type { Scene } from "./scene.js";

/** From this width on, the state of the cluster fits on one line. */
const ONE_LINE_FROM = 150;

/** The lines at the top: the log and the time, and the state of the cluster. */
export function headerLines(scene: Scene, width: number): Line[] {
  const [quorum, rest] = [quorumState(scene), clusterState(scene)];
  const isOneLine = width >= ONE_LINE_FROM || !hasEtcd(scene);
  const groups = isOneLine ? [[...quorum, ...rest]] : [quorum, rest];
  return [whatAndWhere(scene, width), ...groups.map((items) => itemLine(items, width))];
}

function whatAndWhere(scene: Scene, width: number): Line {
  const { timeline, ui, view, clock } = scene;
  const { name, seed } = nameAndSeed(timeline.header.origin);
  const isNarrow = width < 100;
  const state: Span = ui.live
    ? span("● live", "good")
    : ui.playing
      ? span(isNarrow ? "▶" : "▶ playing", "good")
      : span(isNarrow ? "❚❚" : "❚❚ paused", "warn");
  // The times of a long log have their day.
  const hasDay = clock.format(ui.clock).includes(" ");
  const date = clock.date(ui.clock).replace(hasDay ? /^\S+ / : "", "");
  const right = [
    span(date === "" ? "" : `${date} `, "dim"),
    span(clock.format(ui.clock), "bold"),
    span(date === "" || !isNarrow ? ` / ${formatTime(timeline.duration)}  ` : "  ", "dim"),
    state,
    span(ui.live ? "" : ` ${speedText(ui.speed)}${ui.idleSkip ? " idle-skip" : ""}`),
    span(`  #${Math.max(0, view.seq)}`, "dim"),
  ];
  const rightWidth = right.reduce((sum, part) => sum + widthOf(part.text), 0);
  const left = toWidth(` ${name}${seed === "" ? "" : ` · seed ${seed}`}`, width - rightWidth - 2);
  return lineOf([span(left, "title"), span(" "), ...right], width);
}

/** The name of the scenario or program, and the seed, if there is one. */
export function nameAndSeed(origin: Readonly<Record<string, unknown>>): {
  readonly name: string;
  readonly seed: string;
} {
  const scenario = origin.scenario;
  const named =
    typeof scenario === "object" && scenario !== null && "name" in scenario ? scenario.name : null;
  const program = origin.program === "import" ? "real logs" : origin.program;
  const name = typeof named === "string" ? named : typeof program === "string" ? program : "log";
  const seed = origin.seed;
  const isSeed = typeof seed === "number" || typeof seed === "string";
  return { name: printable(name), seed: isSeed ? printable(String(seed)) : "" };
}

/** Formats a speed in thousandths as `×4` or `×¼`. */
export function speedText(speed: number): string {
  if (speed === 250) return "×¼";
  if (speed === 500) return "×½";
  return `×${Math.floor(speed / 1000)}`;
}

interface Item {
  readonly name: string;
  readonly value: string;
  /** The value without a duration, if it has one. */
  readonly steady?: string;
  readonly style: Style;
}

/** Whether the log has an etcd member at any time, so that the header keeps its height. */
function hasEtcd({ timeline }: Scene): boolean {
  return timeline.latest.hosts.some((host) => host.etcd !== null);
}

/** What users notice: quorum, leader, failing requests. */
export function quorumState(scene: Scene): Item[] {
  const { view, findings, ui, timeline } = scene;
  const items: Item[] = [];
  const { leader } = view;
  const members = findings.members(view);
  // Real logs begin at any time, so only a recorded loss of the quorum shows that members or a leader are missing.
  const mayBeWell = isImported(timeline) && view.withoutQuorum.length === 0;
  const isUnseen = (name: string): boolean => {
    const host = view.hosts.find((each) => each.name === name);
    // Only the lines of others show a member that runs on a host which was never seen up.
    return !host?.etcd || (host.etcd.running && host.power !== "up");
  };
  const unseen = view.members.filter(
    ({ votes, removed, host }) => votes && !removed && isUnseen(host),
  );
  if (members !== null && mayBeWell && unseen.length > 0) {
    items.push({
      name: "etcd",
      value: `${members.voters} members, ${unseen.length} unknown`,
      style: "dim",
    });
  } else if (members !== null) {
    items.push({ name: "etcd", value: membersText(members), style: membersStyle(members) });
  }
  if (
    hasEtcd(scene) &&
    mayBeWell &&
    leader === null &&
    !view.hosts.some(({ etcd }) => etcd?.term)
  ) {
    items.push({ name: "leader", value: "?", style: "dim" });
  } else if (hasEtcd(scene)) {
    const led = leader === null ? "none" : printable(`${leader.host} t${leader.term}`);
    items.push({ name: "leader", value: led, style: leader === null ? "bad" : "good" });
  }
  const failing = findings.failingSince(ui.clock);
  if (failing !== null) {
    const since = ui.clock - failing;
    const value = since < 1_000_000 ? "failing" : `failing for ${formatDuration(since)}`;
    items.push({ name: "users", value, steady: "failing", style: "bad" });
  }
  return items;
}

/** The rest of the cluster. The most important items come first, because a narrow screen may lack room for all. */
export function clusterState(scene: Scene): Item[] {
  const { view, timeline } = scene;
  const history = ServiceHistory.of(timeline);
  if (history !== null) {
    return [
      { name: "hosts", value: String(history.hosts(view.index).length), style: "plain" },
      { name: "etcd and units", value: "unknown", style: "dim" },
    ];
  }
  // The recording of a daemon knows its process, but not when its host has booted.
  if (timeline.header.kind !== "run" && hasOnlyDaemons(timeline.store)) {
    const copies = daemonHistoryOf(timeline).copiesAt(view.index);
    const running = copies.filter(({ status }) => status === "running").length;
    const style = running === copies.length ? "good" : "warn";
    return [{ name: "recorded copies", value: `${running}/${copies.length}`, style }];
  }
  const hosts = view.hosts.filter(
    (host) => !isTerminated(host) && host.name !== clientOf(timeline.header),
  );
  const known = hosts.filter((host) => !isPowerUnknown(timeline, host, view.index));
  const unknown = hosts.length - known.length;
  const up = known.filter((host) => host.power === "up").length;
  const total = timeline.marks.violations.length;
  const items: Item[] = [];
  const add = (name: string, value: string, style: Style = "plain"): void => {
    items.push({ name, value: printable(value), style });
  };
  const { judgement } = timeline;
  if (judgement !== null)
    add("verdict", VERDICT_WORDS[judgement.verdict], VERDICT_STYLES[judgement.verdict]);
  if (known.length === 0 && unknown > 0) add("hosts", `${unknown}, not known if up`, "dim");
  else if (unknown > 0)
    add(
      "hosts",
      `${up}/${hosts.length}, ${unknown} unknown`,
      up === known.length ? "plain" : "warn",
    );
  else if (timeline.latest.hosts.length > 0)
    add("hosts", `${up}/${hosts.length}`, up === hosts.length ? "good" : "warn");
  const units = [...view.units.values()];
  if (units.length > 0) {
    const running = units.filter((unit) => unit.activeOn.length > 0).length;
    add("units", `${running}/${units.length}`, running === units.length ? "good" : "bad");
  }
  for (const state of subjectsOf(timeline).has("driver")
    ? driverHistoryOf(timeline).status.at(view.index)
    : [])
    add(state.name, state.text, state.severity);
  if (timeline.marks.faults.length > 0)
    add("faults", faultsText(scene), view.faults.length > 0 ? "warn" : "plain");
  if (total > 0) {
    const count = view.violations === total ? String(total) : `${view.violations} of ${total}`;
    add("violations", count, view.violations > 0 ? "bad" : "plain");
  }
  if (view.end?.verdict && judgement === null)
    add("verdict", view.end.verdict, verdictStyle(view.end.verdict));
  if (units.length > 0)
    add("engine", view.engine?.machine ?? "none", view.engine ? "plain" : "warn");
  const lock = lockState(scene);
  if (lock !== null) add("lock", lock);
  if (view.observed !== null) {
    const { connected, revision } = view.observed;
    add("connection", connected ? `rev ${revision}` : "lost", connected ? "good" : "bad");
  }
  return items;
}

/** The faults that last. A property is often judged after all have ended, where a bare 0 would say that there were none. */
function faultsText({ timeline, view, ui }: Scene): string {
  const ended = timeline.chronicle.faults.filter(({ to }) => to !== null && to <= ui.clock).length;
  const isTold = ui.problem?.kind === "property" && ended > 0;
  return `${view.faults.length}${isTold ? ` now, ${ended} ended` : ""}`;
}

/** Who holds the reboot lock, be it locksmith's or a controller's; null if the log has none. */
export function lockState({ timeline, view }: Scene): string | null {
  const subjects = subjectsOf(timeline);
  const ofController = subjects.has("kubernetes") ? drainHistoryOf(timeline).locks : null;
  if (!subjects.has("lock") && (ofController?.isEmpty ?? true)) return null;
  const { max } = view.lock;
  const holders = [
    ...view.lock.holders,
    ...(ofController?.at(view.index) ?? []).map(({ name }) => name),
  ];
  const who = holders.length === 0 ? "free" : printable(`held by ${holders.join(", ")}`);
  return max > 1 ? `${who} (${holders.length} of ${max})` : who;
}

/** `3 of 5 members, 3 needed`. */
export function membersText(members: Membership): string {
  const { alive, voters, needed, hasQuorum, clusters } = members;
  const cut = alive >= needed && !hasQuorum ? ", cut off" : "";
  const worst = clusters > 1 ? ` (worst of ${clusters} clusters)` : "";
  return `${alive} of ${voters} members, ${needed} needed${cut}${worst}`;
}

function membersStyle({ alive, voters, hasQuorum }: Membership): Style {
  if (!hasQuorum) return "bad";
  return alive === voters ? "good" : "warn";
}

const VERDICT_STYLES: Readonly<Record<Verdict, Style>> = {
  passed: "good",
  failed: "bad",
  unknown: "warn",
};

function verdictStyle(verdict: string): Style {
  return verdict === "held" ? "good" : verdict === "violated" ? "bad" : "warn";
}

function itemLine(items: readonly Item[], width: number): Line {
  const spans = items.flatMap(({ name, value, style }) => [
    span(` ${name} `, "dim"),
    span(`${value} `, style),
  ]);
  return lineOf(spans, width);
}
