import {
  faultSentence,
  fieldsOf,
  formatDuration,
  isTerminated,
  listNames,
  textOf,
} from "../../core/view/index.js";
import {
  facts,
  factsBack,
  type LoggedFact,
  lastFact,
  type Span,
  type Timeline,
} from "../timeline/index.js";
import { whyDown } from "./hosts.js";
import { membersAt, runsEtcd } from "./members.js";
import { quorumOutages } from "./outages.js";
import { clause, joinReasons, type Reason } from "./reason.js";
import { whyTogether } from "./together.js";

/** Says why an etcd cluster had no quorum after a record. */
export function whyNoQuorum(timeline: Timeline, cluster: string, index: number): Reason {
  const { voters, alive, needed } = membersAt(timeline, cluster, index);
  const views = new Map(timeline.at(index).hosts.map((host) => [host.name, host]));
  const away = voters.filter((name) => !alive.includes(name));
  const left = away.filter((name) => {
    const view = views.get(name);
    return view !== undefined && isTerminated(view);
  });
  const others = away.filter((name) => !left.includes(name));
  const reasons = others.map((name) => {
    const isUp = views.get(name)?.power === "up";
    return isUp ? whyEtcdStopped(timeline, name, index) : whyDown(timeline, name, index);
  });
  if (left.length > 0) reasons.unshift(whyStillMembers(timeline, left, index));
  // Those that run are enough, so they did not reach each other.
  if (alive.length >= needed) reasons.push(whyCutOff(timeline, index), whyBackoff(timeline, index));
  const rule = whyTogether(timeline, others, index);
  const joined = joinReasons(rule === null ? reasons : [...reasons, rule]);
  return left.length === 0
    ? joined
    : {
        ...joined,
        text: `${joined.text}: ${alive.length} of ${voters.length} members ran, and ${needed} are needed`,
      };
}

/** Says why an etcd cluster had no quorum at some time of a span; null if all had one. */
export function whyNoQuorumWithin(timeline: Timeline, { from, to }: Span): Reason | null {
  const { duration } = timeline;
  for (const { cluster, spans } of quorumOutages(timeline)) {
    const lost = spans.find(
      (span) => span.from <= (to ?? duration) && (span.to ?? duration) >= from,
    );
    if (lost === undefined) continue;
    const why = whyNoQuorum(timeline, cluster, timeline.seekTime(lost.from));
    return { ...why, text: `etcd had no quorum: ${why.text}` };
  }
  return null;
}

/** Says how long the quorum that was lost at a record stayed lost after the network had healed. Empty if not long. */
function whyBackoff(timeline: Timeline, index: number): Reason {
  let healed: LoggedFact | null = null;
  let resumed: LoggedFact | null = null;
  const kinds = ["fault.end", "operator.action", "network.resumed", "cluster.quorum"];
  for (const fact of facts(timeline, kinds)) {
    if (fact.index <= index) continue;
    if (fact.kind === "cluster.quorum" && textOf(fact.data, "is") === "held") {
      if (healed === null || resumed?.at !== fact.at || fact.at - healed.at < BACKOFF_MIN) break;
      const text = `TCP's backoff kept the members apart for ${formatDuration(fact.at - healed.at)} after that`;
      return clause(text, resumed);
    }
    if (fact.kind === "network.resumed") resumed = fact;
    else if (fact.kind === "fault.end" || textOf(fact.data, "do") === "heal") healed = fact;
  }
  return clause("");
}

const BACKOFF_MIN = 2_000_000;

/** Members of hosts that were removed count for the quorum until somebody removes them from the cluster. */
function whyStillMembers(timeline: Timeline, hosts: readonly string[], index: number): Reason {
  const shown = hosts.flatMap((host) => whyDown(timeline, host, index).facts);
  const text =
    hosts.length === 1
      ? "was replaced, but never removed from the member list"
      : "were replaced, but never removed from the member list";
  return { who: hosts, text, facts: shown };
}

/** Says why etcd did not run on a host that was up. */
export function whyEtcdStopped(timeline: Timeline, host: string, index: number): Reason {
  const stopped = lastFact(timeline, ["etcd.stopped"], index, (fact) => fact.host === host);
  if (stopped === null) return { who: [host], text: "had not started etcd", facts: [] };
  const near = (fact: LoggedFact) => fact.host === host && stopped.at - fact.at < 1_000_000;
  const defect = lastFact(timeline, ["host.defect"], stopped.index, near);
  if (defect !== null) return whyDefect(timeline, host, defect, stopped);
  const damaged = lastFact(timeline, ["host.data-damaged"], index, (fact) => fact.host === host);
  if (damaged !== null && damaged.at >= stopped.at) {
    return { who: [host], text: "could not read its etcd data", facts: [stopped, damaged] };
  }
  const reason = textOf(stopped.data, "reason");
  if (reason !== "stopped" && reason !== "crashed" && reason !== "") {
    return { who: [host], text: `had its etcd exit with "${reason}"`, facts: [stopped] };
  }
  // An orderly stop waits for requests in progress, and then for a successor.
  const isOrderly = reason === "stopped";
  const cause = lastFact(
    timeline,
    isOrderly ? ["operator.action"] : ["operator.action", "fault.begin"],
    stopped.index,
    ({ kind, data, at }) => {
      const unit =
        kind === "fault.begin" ? textOf(fieldsOf(data.fault), "unit") : textOf(data, "unit");
      return stopped.at - at < (isOrderly ? 30_000_000 : 5_000_000) && /etcd/.test(unit);
    },
  );
  if (cause?.kind === "operator.action") {
    const isOwn = (fact: LoggedFact) => fact.host === host && fact.index > cause.index;
    const handover = lastFact(timeline, ["etcd.handover"], stopped.index, isOwn);
    const shown = [cause, handover, stopped].filter((fact) => fact !== null);
    return { who: [host], text: "had its etcd stopped by an operator", facts: shown };
  }
  const text = cause === null ? "had no running etcd" : "had its etcd killed";
  return { who: [host], text, facts: cause === null ? [stopped] : [cause, stopped] };
}

/** A release whose etcd crashes, or makes the etcd of other hosts crash. */
function whyDefect(
  timeline: Timeline,
  host: string,
  defect: LoggedFact,
  stopped: LoggedFact,
): Reason {
  const kind = textOf(defect.data, "defect");
  const source =
    kind !== "poisoned"
      ? null
      : lastFact(
          timeline,
          ["host.defect"],
          defect.index,
          ({ data }) => textOf(data, "defect") === "crash-peers",
        );
  const from = source?.host ?? host;
  const version = timeline.at(defect.index).hosts.find(({ name }) => name === from)?.version ?? "";
  const published = lastFact(
    timeline,
    ["operator.action"],
    defect.index,
    ({ data }) => textOf(data, "version") === version,
  );
  const booted = lastFact(timeline, ["host.up"], defect.index, (fact) => fact.host === from);
  const shown = [published, booted, source, defect, stopped].filter((fact) => fact !== null);
  return source === null
    ? { who: [host], text: `runs ${version}, whose etcd crashes`, facts: shown }
    : {
        who: [],
        text: `the etcd of ${version}, which ${from} installed, makes the other members crash`,
        facts: shown,
      };
}

/** Says which faults kept running members from reaching each other. */
export function whyCutOff(timeline: Timeline, index: number): Reason {
  const open = new Set(timeline.at(index).faults.map(({ id }) => id));
  const found: LoggedFact[] = [];
  for (const fact of factsBack(timeline, ["fault.begin", "operator.action"], index)) {
    if (fact.kind === "operator.action") {
      if (textOf(fact.data, "do") === "heal") break;
      if (textOf(fact.data, "do") === "partition") found.push(fact);
    } else if (open.has(textOf(fact.data, "id"))) found.push(fact);
  }
  const shown = found.reverse().slice(0, CAUSES_MAX);
  if (shown.length === 0) return clause("its members did not reach each other");
  return joinReasons(
    shown.map((fact) => {
      const fault =
        fact.kind === "fault.begin"
          ? fieldsOf(fact.data.fault)
          : { ...fact.data, kind: "partition" };
      return clause(faultSentence(fault, timeline.names), fact);
    }),
  );
}

const CAUSES_MAX = 3;

/** Says why members stood for election again and again from a record on. */
export function whyElections(timeline: Timeline, index: number): Reason {
  const counts = new Map<string, number>();
  for (const { host, index: at } of facts(timeline, ["raft.election-started"])) {
    if (at >= index) counts.set(host, (counts.get(host) ?? 0) + 1);
  }
  const most = Math.max(...counts.values());
  const eager = [...counts].filter(([, count]) => count > most / 4).map(([host]) => host);
  const cut = whyCutOff(timeline, index);
  const { leader } = timeline.at(index);
  const isLed = leader !== null && !eager.includes(leader.host);
  const led = isLed ? `, although ${leader.host} leads the others` : "";
  const text = `${cut.text}, so that ${listNames(eager)} ${eager.length === 1 ? "has" : "have"} no leader${led}`;
  return { ...cut, text };
}

/** Says why there was no leader although a quorum was there. */
export function whyNoLeader(timeline: Timeline, index: number): Reason {
  const at = timeline.store.at(index);
  const led = timeline.chronicle.reigns.findLast(({ from }) => from < at)?.host;
  if (led !== undefined) {
    const view = timeline.at(index).hosts.find(({ name }) => name === led);
    if (view?.power !== "up") {
      const why = whyDown(timeline, led, index);
      return { ...why, lead: "the leader", text: why.text };
    }
    if (!runsEtcd(view)) return whyEtcdStopped(timeline, led, index);
  }
  return whyCutOff(timeline, index);
}
