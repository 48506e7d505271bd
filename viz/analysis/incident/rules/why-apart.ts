import { faultSentence, numberOf, says, textOf } from "../../../../core/view/index.js";
import type { Timeline } from "../../timeline/index.js";
import {
  type Disturbance,
  defectWords,
  delayOf,
  disturbancesWithin,
  faultOn,
  isTotal,
  separates,
} from "../disturbances.js";
import { membersAt } from "../members.js";
import { electionTimeout } from "../settings.js";
import type { Rule } from "./question.js";
import { did, joinReasons, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { whyRefused, whySetupLost } from "./troubles.js";
import { publication } from "./why-down.js";

/** A disturbance as the reason for something. `peers` are the nodes that should have reached each other. */
export function reasonOf(
  timeline: Timeline,
  one: Disturbance,
  peers: readonly string[] = [],
): Reason {
  const { kind, fact, hosts, others } = one;
  const [host = ""] = hosts;
  if (kind === "pause") return did(host, "stopped executing", "member-frozen", fact);
  if (kind === "setup-lost") return whySetupLost(timeline, fact);
  if (kind === "certificate") return whyRefused(timeline, one);
  if (kind === "defect") {
    const version = textOf(fact.data, "version");
    const text = says`booted ${version}, whose network ${defectWords(one)}`;
    return did(host, text, "bad-release", publication(timeline, version, fact.index), fact);
  }
  const fewer = others.length > 0 && others.length < hosts.length ? others : hosts;
  const isPartial = peers.some((peer) => !hosts.includes(peer) && !others.includes(peer));
  const cut =
    one.fields.oneWay === true
      ? "one-way-block"
      : isPartial
        ? "partial-partition"
        : fewer.length === 1
          ? "member-isolated"
          : "partition";
  const cause = isTotal(one) ? cut : (KINDS[kind] ?? "network");
  const at = cause === "partial-partition" ? [...hosts, ...others] : fewer;
  return {
    who: [],
    text:
      faultSentence(one.fields, timeline.names) +
      (one.fields.oneWay === true ? " in one direction" : ""),
    facts: [fact],
    cause: rootCause(cause, at, fact),
  };
}

const KINDS: Readonly<Record<string, string>> = {
  link: "packet-loss",
  "isolate-member": "member-isolated",
  "slow-disk": "slow-disk",
  "clock-step": "clock-skew",
  "clock-drift": "clock-skew",
  "update-down": "service-unreachable",
  "registry-down": "service-unreachable",
  "discovery-down": "service-unreachable",
};

const ON_LINKS: readonly string[] = [
  "partition",
  "link",
  "defect",
  "pause",
  "setup-lost",
  "certificate",
];

/** Less loss than this is repaired before anything times out. */
const LOSS_MIN_PPM = 50_000;

/**
 * The disturbances between the hosts of the question and their peers, which are the service that it names, or else the
 * members of etcd. Those that let nothing through hide those that only slow things down.
 */
const disturbed: Rule = (timeline, { hosts, name, index, from, to, tested }) => {
  const peers = name === "" ? membersAt(timeline, "", index).voters : [name];
  const within = disturbancesWithin(timeline, from, to).filter(
    ({ fact }) => tested?.get(fact.index) !== false,
  );
  const between = within.filter((one) => {
    if (one.kind === `${name}-down`) return true;
    if (one.kind === "certificate" && name !== "") return false;
    // A paused peer keeps the others from nothing, unless it is the only one.
    if (one.kind === "pause" && peers.length > 1)
      return one.hosts.some((host) => hosts.includes(host));
    return (
      ON_LINKS.includes(one.kind) &&
      hosts.some((host) =>
        peers.some(
          (peer) =>
            separates(one, host, peer) || (one.kind === "pause" && one.hosts.includes(host)),
        ),
      )
    );
  });
  const total = between.filter((one) => isTotal(one) || one.kind === `${name}-down`);
  const isSlow = (one: Disturbance) => delayOf(one).high >= electionTimeout(timeline) / 4;
  const partial = [
    ...between.filter((one) => numberOf(one.fields, "lossPpm") >= LOSS_MIN_PPM || isSlow(one)),
    ...within.filter(
      (one) =>
        name === "" &&
        one.kind === "slow-disk" &&
        isSlow(one) &&
        one.hosts.some((host) => hosts.includes(host)),
    ),
  ];
  // Beside a cut from most peers, one from a few does not matter.
  const decisive = total.filter((one) =>
    hosts.some(
      (host) => 2 * peers.filter((peer) => separates(one, host, peer)).length >= peers.length,
    ),
  );
  const found = [decisive, total].find((some) => some.length > 0) ?? partial;
  return found.length === 0
    ? null
    : joinReasons(found.map((one) => reasonOf(timeline, one, name === "" ? peers : [])));
};

/** Why hosts did not reach etcd or a service, or were stalled. */
export const APART: readonly Rule[] = [disturbed];

/** Why a host that was up reached nobody. */
export const stalled: Rule = (timeline, { host, from }) => {
  const one = faultOn(timeline, host, from, "pause", "defect", "setup-lost");
  return one === null ? null : reasonOf(timeline, one);
};
