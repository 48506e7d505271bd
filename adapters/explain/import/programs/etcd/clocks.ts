import { type Micros, SECOND } from "../../../../../core/kernel/index.js";
import {
  formatDuration,
  isClockDifference,
  numberOf,
  textOf,
} from "../../../../../core/view/index.js";
import type { Finding, Pass } from "../../program.js";
import { append, isEtcdUnit } from "./row.js";

/** One moment in the logs of two hosts: the clock of `host` was ahead of that of `other` by `by`. */
interface Sample {
  readonly host: string;
  readonly other: string;
  readonly by: Micros;
  /** Whether the moment is surely the same. A member that was cut off learns of an election much later. */
  readonly isSure: boolean;
}

/** Smaller differences are left alone: many logs have whole seconds, and a slow member votes late. */
const OFFSET_MIN = 2 * SECOND;

/** Time zones differ by multiples of this. */
const ZONE_STEP = 900 * SECOND;
const ZONE_MAX = 26 * 3_600 * SECOND;

/** The difference of two zones that explains an offset; null if none does. */
export function zoneOf(by: Micros): Micros | null {
  const zone = Math.round(by / ZONE_STEP) * ZONE_STEP;
  return Math.abs(by - zone) < OFFSET_MIN && Math.abs(zone) <= ZONE_MAX ? zone : null;
}

/** Moves the facts of hosts whose clock or zone differs, so that all agree with most hosts. */
export const alignClocks: Pass = (findings) => {
  const pairs = new Map<string, Sample[]>();
  for (const sample of samplesOf(findings.facts)) {
    const { host, other, by } = sample;
    append(pairs, `${host}\n${other}`, sample);
    append(pairs, `${other}\n${host}`, { ...sample, host: other, other: host, by: -by });
  }
  const links = [...pairs.values()].flatMap((samples) => offsetOf(samples) ?? []);
  const agreeing = (host: string) =>
    links.filter((link) => link.host === host && link.by === 0).length;
  const hosts = [...new Set(links.map(({ host }) => host))].sort();
  const offsets = new Map<string, Micros>();
  const assumed = [...findings.assumed];
  for (const base of hosts.sort((a, b) => agreeing(b) - agreeing(a))) {
    if (offsets.has(base)) continue;
    const queue = [base];
    offsets.set(base, 0);
    for (const known of queue) {
      for (const { host, other, by } of links) {
        if (other !== known || offsets.has(host)) continue;
        const offset = (offsets.get(known) ?? 0) + by;
        offsets.set(host, offset);
        queue.push(host);
        if (offset !== 0) assumed.push(sentenceOf(host, base, offset));
      }
    }
  }
  const facts = findings.facts.map((fact) => {
    const offset = offsets.get(fact.host) ?? 0;
    return offset === 0 ? fact : { ...fact, at: fact.at - offset };
  });
  return { ...findings, facts, assumed };
};

function sentenceOf(host: string, base: string, by: Micros): string {
  const how = `${formatDuration(Math.round(Math.abs(by) / 100_000) * 100_000)} ${by > 0 ? "ahead of" : "behind"}`;
  const what = zoneOf(by) === null ? "clock" : "time zone";
  return `the ${what} of ${host} is ${how} that of ${base}, by what both logged; its times were moved`;
}

/** The median of the sure samples. The others count only if they show the same time, or a zone. */
function offsetOf(samples: readonly Sample[]): Sample | null {
  const sure = samples
    .filter(({ isSure }) => isSure)
    .sort((a, b) => Math.abs(a.by) - Math.abs(b.by));
  const zoned = samples
    .filter(({ by }) => zoneOf(by) !== null)
    .sort((a, b) => Math.abs(a.by) - Math.abs(b.by));
  const sample = sure[(sure.length - 1) >> 1] ?? zoned[0];
  if (sample === undefined) return null;
  // Late votes of a stalled member are not an offset if another moment is the same in both logs.
  const isSame = zoned.filter(({ by }) => zoneOf(by) === 0).length > sure.length;
  return { ...sample, by: isSame ? 0 : (zoneOf(sample.by) ?? sample.by) };
}

/** Of the moments that only may be the same, so many are compared. */
const MOMENTS_MAX = 20;

function samplesOf(facts: readonly Finding[]): Sample[] {
  const moments = new Map<string, Finding[]>();
  const samples: Sample[] = [];
  for (const fact of facts) {
    const key = momentOf(fact);
    if (key !== null) append(moments, key, fact);
    if (fact.kind === "etcd.clock-ahead" && isClockDifference(fact.data)) {
      const other = textOf(fact.data, "peer");
      samples.push({ host: fact.host, other, by: numberOf(fact.data, "by"), isSure: true });
    }
  }
  for (const [key, all] of moments) {
    const some = [...new Set(all.map(({ host }) => host))].flatMap((host) =>
      all.filter((fact) => fact.host === host).slice(-MOMENTS_MAX),
    );
    for (const one of some) {
      for (const { host, at } of some.filter(({ host }) => host > one.host)) {
        samples.push({ host, other: one.host, by: at - one.at, isSure: key.startsWith("vote") });
      }
    }
  }
  const logged = new Set(facts.flatMap(({ kind, host }) => (kind === "log.began" ? host : [])));
  return samples.filter(({ host, other }) => logged.has(host) && logged.has(other));
}

/** The same text for facts of different hosts that happen together. */
function momentOf(fact: Finding): string | null {
  const { kind, host, data } = fact;
  const [from, peer, term] = [textOf(data, "from"), textOf(data, "peer"), textOf(data, "term")];
  // A vote that was counted was cast just before.
  if (kind === "raft.vote-cast" && data.request === "MsgVote")
    return `vote ${host} ${from} ${term}`;
  if (kind === "raft.vote-received" && data.response === "MsgVoteResp" && data.granted === true) {
    return `vote ${from} ${host} ${term}`;
  }
  if (kind === "etcd.role" && textOf(data, "lead") !== "") return `leader ${term}`;
  if (kind === "etcd.member-added" || kind === "etcd.member-removed")
    return `${kind} ${textOf(data, "name")}`;
  if (kind === "etcd.peer-reached") return `link ${[host, peer].sort().join(" ")}`;
  if (kind === "etcd.peer-unreachable" && /broken|closed|leaving/.test(textOf(data, "how")))
    return `end ${peer}`;
  const isEnd =
    kind === "etcd.stopped" ||
    kind === "etcd.failed" ||
    (isEtcdUnit(fact) && data.active === "failed");
  return isEnd ? `end ${host}` : null;
}
