import { ITS, says, WAS } from "../../../../core/view/index.js";
import { factsBack, findFact, type Timeline } from "../../timeline/index.js";
import { disturbances } from "../disturbances.js";
import type { Rule } from "./question.js";
import { did, ETCD_ON } from "./reason.js";
import { actionOn, lastOn } from "./why-down.js";

/** The units in which a member of etcd runs. */
export const isEtcdUnit = (unit: string): boolean => /^etcd(?:2|3|-member)?\.service$/.test(unit);

/** An operator added the member, and its host has not started it since. */
const addedNotStarted: Rule = (timeline, { host, index }) => {
  const added =
    actionOn(timeline, host, index, /^member-add$/) ??
    replacement(timeline, host, index) ??
    rejoined(timeline, host, index);
  if (added === null || (lastOn(timeline, host, index, "etcd.started")?.index ?? -1) > added.index)
    return null;
  return did(
    host,
    says`${WAS} added as a member, but had not started`,
    "member-added-not-started",
    added,
  );
};

/** The action `etcd-rejoin`, once it has deleted the host's data. */
function rejoined(timeline: Timeline, host: string, index: number) {
  const action = actionOn(timeline, host, index, /^etcd-rejoin$/);
  const wiped = lastOn(timeline, host, index, "host.etcd-data");
  return action !== null && wiped !== null && wiped.index > action.index ? action : null;
}

function replacement(timeline: Timeline, host: string, index: number) {
  return findFact(
    factsBack(timeline, ["operator.action"], index),
    ({ data, fields }) => fields.do === "replace-host" && data.by === host,
  );
}

export const hostDown: Rule = (timeline, question) => {
  const view = timeline.at(question.index).hosts.find(({ name }) => name === question.host);
  return view?.power === "up" ? null : question.ask("down");
};

/** The fault that removes a member and adds a new one. */
export const memberReplaced: Rule = (timeline, { host, index }) => {
  const ready = lastOn(timeline, host, index, "etcd.ready")?.index ?? -1;
  const fault = disturbances(timeline).findLast(({ kind, hosts, fact }) => {
    return (
      kind === "member-change" && hosts.includes(host) && fact.index > ready && fact.index <= index
    );
  });
  return fault === undefined
    ? null
    : did(host, says`had ${ITS} etcd member replaced`, "member-replaced", fault.fact);
};

/** Whatever ended its unit; or, if it has not failed since the boot, whatever brought the host down before. */
const unitEnded: Rule = (timeline, question) => {
  const { host, index } = question;
  const boot = lastOn(timeline, host, index, "host.up");
  const since = boot?.index ?? -1;
  // A fact of systemd may follow that of etcd.
  const states = factsBack(
    timeline,
    ["systemd.unit"],
    timeline.seekTime(timeline.store.at(index)),
    { host, until: since },
  );
  const left = findFact(
    states,
    ({ fields }) => isEtcdUnit(fields.unit) && /^(?:failed|deactivating)$/.test(fields.active),
  );
  const stopped = lastOn(timeline, host, index, "etcd.stopped");
  const name = (left?.fields.unit ?? "") || "etcd2.service";
  const refused = findFact(
    factsBack(timeline, ["systemd.job"], index, { host, until: since }),
    ({ fields }) => isEtcdUnit(fields.unit) && fields.result === "dependency",
  );
  const end = left ?? (stopped !== null && stopped.index > since ? stopped : refused);
  const before = end === null && boot !== null ? question.ask("down", { index: since - 1 }) : null;
  if (before !== null) return before;
  const why = question.ask("unit", { name, index: end?.index ?? index });
  if (why === null || why.who[0] !== name) return why;
  const cause =
    why.cause?.kind === "process-killed" ? { ...why.cause, kind: "member-killed" } : why.cause;
  const handover = lastOn(timeline, host, index, "etcd.handover");
  const shown = [
    handover !== null && handover.index > (cause?.facts[0]?.index ?? index) ? [handover] : [],
    why.facts,
  ];
  return { ...why, lead: ETCD_ON, who: [host], cause, facts: shown.flat() };
};

/** Why the etcd member of a host did not run. */
export const ENDED: readonly Rule[] = [addedNotStarted, hostDown, memberReplaced, unitEnded];
