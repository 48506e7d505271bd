import { nameMatches, SECOND } from "../../../../core/kernel/index.js";
import {
  DOES,
  fieldsOf,
  HAS,
  ITS,
  isLockTaken,
  isTerminated,
  ofMany,
  ofOne,
  printable,
  says,
  textOf,
  UPDATE_AGENT,
  withoutErrorName,
} from "../../../../core/view/index.js";
import { type Explanation, explainHost, isOwn } from "../../explain/index.js";
import { factAt, factsBack, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { specOf, unitTexts } from "../settings.js";
import { lapseAt } from "../unit-history.js";
import type { Asked, Rule } from "./question.js";
import { clause, did, joinReasons, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { hungOn, updateFailed } from "./troubles.js";
import { actionOn, lastOn, publication } from "./why-down.js";
import { byKubernetes } from "./why-drain.js";

/** What a host waits for: a kind of cause, or a further question. */
type WaitCause = string | Further;

type Further = (timeline: Timeline, question: Asked, fact: LoggedFact) => Reason | null;

/** The host does not reach the update service. */
const unreachable: Further = (timeline, question, { at, kind }) => {
  // A download that has begun says nothing more while it is stuck.
  const span =
    kind === "update.status"
      ? { from: timeline.duration, to: null }
      : { from: at - ATTEMPT_MAX, to: at };
  return question.ask("apart", { name: "update", hosts: [question.host], ...span });
};

/** An attempt to reach the service fails within this time. */
const ATTEMPT_MAX = 120 * SECOND;

const noEtcd: Further = (timeline, question) =>
  question.ask("writes", { hosts: [question.host], name: "", from: timeline.duration, to: null });

/** The unit that the health gate waits for. */
const unhealthy: Further = (timeline, question, { host, index }) => {
  const end = question.why === "error" ? index : timeline.length - 1;
  const gate = fieldsOf(specOf(timeline, host).gate);
  const states = timeline.at(end).hosts.find(({ name }) => name === host)?.units;
  const glob = textOf(gate, "unit");
  const known = [...(states?.keys() ?? []), ...unitTexts(timeline, host).map(({ unit }) => unit)];
  const name = known.find(
    (unit) => nameMatches(glob, unit) && states?.get(unit)?.active !== "active",
  );
  if (name === undefined) return hungOn(timeline, host, timeline.store.at(end));
  const lapse = lapseAt(timeline, host, name, end);
  const why = question.explain("unit", { hosts: [host], name, index: lapse?.fact.index ?? end });
  return why.text === "" ? { ...why, who: [name], text: says`${DOES} not run` } : why;
};

/** Why the hosts that hold the reboot lock keep it. */
const lockHeld: Further = (timeline, question) => {
  const reasons = holdersOf(timeline).flatMap((host) => whyKept(timeline, question, host) ?? []);
  return reasons.length === 0 ? null : joinReasons(reasons);
};

function holdersOf(timeline: Timeline): string[] {
  const decided = new Map<string, boolean>();
  const kinds = ["operator.action", "fleetlock.granted", "fleetlock.released"] as const;
  for (const { kind, fields } of factsBack(timeline, kinds, timeline.length - 1)) {
    const host = timeline.names.ofMachine(fields.host);
    const what =
      kind === "operator.action" ? fields.do : kind === "fleetlock.granted" ? "lock" : "unlock";
    if (/^(?:un)?lock$/.test(what) && !decided.has(host)) decided.set(host, what === "lock");
  }
  return [
    ...new Set([
      ...timeline.latest.lock.holders,
      ...[...decided].flatMap(([host, holds]) => (holds ? host : [])),
    ]),
  ];
}

function whyKept(timeline: Timeline, question: Asked, host: string): Reason | null {
  const index = timeline.length - 1;
  const action = actionOn(timeline, host, index, /^(?:un)?lock$/);
  if (action?.fields.do === "lock")
    return { ...did(host, "", "reboot-lock-held", action), who: [], text: "an operator took it" };
  const view = timeline.latest.hosts.find(({ name }) => name === host);
  const there = { hosts: [host], index, from: timeline.duration };
  if (view?.power !== "up") {
    const why = question.ask("down", there);
    const isGone = view !== undefined && isTerminated(view) && why?.cause !== undefined;
    return isGone ? did(host, why.text, "stale-reboot-lock", ...why.facts) : why;
  }
  const waiting = lastOn(timeline, host, index, "lock.waiting", "lock.acquired");
  if (waiting?.data.reason === "healthy") {
    const why = unhealthy(timeline, question, waiting);
    const text = says`${HAS} not been healthy since ${ITS} boot${why === null ? "" : `: ${joinReasons([why]).text}`}`;
    return why === null
      ? did(host, text, "reboot-lock-held", waiting)
      : { ...why, lead: "", who: [host], text };
  }
  const failed = updateFailed(timeline, { ...question, ...there, host, to: null });
  const hung = hungOn(timeline, host, timeline.duration, UPDATE_AGENT);
  if (hung !== null) return hung;
  if (failed !== null)
    return {
      ...failed,
      who: [host],
      text: says`could not finish ${ITS} update (${ofOne(failed.text)})`,
    };
  const name = view.units.has("zincati.service") ? "zincati.service" : "locksmithd.service";
  const lapse =
    view.units.get(name)?.active === "active" ? null : lapseAt(timeline, host, name, index);
  if (lapse !== null) return question.ask("unit", { ...there, name, index: lapse.fact.index });
  return name === "locksmithd.service"
    ? question.ask("writes", { ...there, name: "" })
    : question.ask("apart", { ...there, name: "update" });
}

/** The updater or locksmithd does not run. */
const agentStopped: Further = (timeline, question, fact) => {
  if (fact.kind !== "systemd.unit") return null;
  const name = fact.fields.unit;
  const lapse = lapseAt(timeline, question.host, name, timeline.length - 1);
  return lapse?.to === null
    ? question.ask("unit", { hosts: [question.host], name, index: lapse.fact.index })
    : null;
};

/** A host also falls back from a good release if it goes down before that counts as good. */
const rebootedTooSoon: Further = (_, question, { host, index }) => {
  const why = question.ask("down", { hosts: [host], index: index - 1 });
  if (why?.cause === undefined || why.cause.kind === "bad-release") return null;
  if (why.cause.kind !== "reboot-by-operator") return why;
  // The sentence has already told the reboot.
  const next = "install the update again, and let it count as good before the next reboot";
  return {
    ...why,
    who: [],
    text: "an operator asked for that reboot",
    cause: { ...why.cause, next },
  };
};

const ZINCATI: Readonly<Record<string, readonly WaitCause[]>> = {
  disabled: ["rollout-policy"],
  "lock-release": [unreachable, "lock-service-unreachable"],
  "no-update": [unreachable, "update-server-error"],
  deploy: [unreachable, "update-download-failed"],
  window: ["reboot-blocked"],
  sessions: ["reboot-blocked"],
  "fleet-lock": [lockHeld, unreachable, "reboot-lock-held"],
};

/** What to ask, by the last fact of the host's explanation. The first that answers decides. */
function waitsFor({ kind, fields }: LoggedFact): readonly WaitCause[] {
  switch (kind) {
    case "lock.waiting": {
      const { reason } = fields;
      if (isLockTaken(reason)) return [lockHeld, "reboot-lock-held"];
      if (reason === "healthy") return [unhealthy, "reboot-blocked"];
      return /^(?:window|login|quorum)/.test(reason)
        ? ["reboot-blocked"]
        : [noEtcd, "lock-service-unreachable"];
    }
    case "lock.acquired":
      return [lockHeld];
    case "systemd.unit":
      return [
        agentStopped,
        fields.unit === "locksmithd.service" ? "reboot-blocked" : "update-engine-not-running",
      ];
    case "locksmith.state":
      return ["reboot-blocked"];
    case "update.checked":
      return [unreachable, "update-server-error"];
    case "update.failed":
    case "update.status":
    case "bottlerocket.failed":
      return [unreachable, "update-download-failed"];
    case "service.denied":
    case "bottlerocket.decision":
      return ["rollout-policy"];
    case "zincati.waiting":
      return ZINCATI[fields.rule] ?? ["update-finalize-failed"];
    case "brupop.step":
      return [fields.step === "staged" ? "drain-blocked" : "reboot-lock-held"];
    case "host.up":
      return [rebootedTooSoon, "bad-release"];
    default:
      return [];
  }
}

/** What `viz/analysis/explain` says about the host, and why that is so. */
const explained: Rule = (timeline, question) => {
  const { host } = question;
  const why: Explanation | null = explainHost(timeline, host, timeline.duration);
  if (why === null || why.cause === "") return null;
  const shown = why.moments.map(({ seq }) => factAt(timeline, timeline.store.indexOfSeq(seq)));
  const { cause } = why.words;
  const first: Reason = isOwn(cause)
    ? { who: [host], text: cause.it, facts: shown }
    : { who: [], text: question.hosts.length > 1 ? ofMany(cause) : ofOne(cause), facts: shown };
  const telling = shown.filter((fact) => waitsFor(fact).length > 0);
  const last =
    telling.findLast(({ kind }) => kind !== "update.status") ??
    telling.findLast(({ data }) => data.status !== "UPDATED_NEED_REBOOT");
  if (last === undefined) return { ...first, cause: rootCause("reboot-blocked", [host], ...shown) };
  for (const wait of waitsFor(last)) {
    if (typeof wait === "string") {
      const actions = shown.filter(({ kind }) => kind === "operator.action");
      return {
        ...first,
        cause: rootCause(wait, [last.kind === "brupop.step" ? last.host : host], ...actions, last),
      };
    }
    const deeper = wait(timeline, question, last);
    if (deeper === null) continue;
    const text = joinReasons([deeper]).text;
    const link = wait === lockHeld ? ", and " : ": ";
    return {
      ...deeper,
      ...first,
      text: says`${first.text}${link}${text}`,
      facts: [...shown, ...deeper.facts],
    };
  }
  return first;
};

/** What the updater or locksmithd said last is out of date if it hangs. */
const agentHung: Rule = (timeline, { host }) =>
  hungOn(timeline, host, timeline.duration, UPDATE_AGENT);

/** Why a host waits for its update or its reboot. */
export const WAITS: readonly Rule[] = [byKubernetes, updateFailed, agentHung, explained];

/** Why a release panicked or failed its health check, or a cloud-config failed. */
export const ofHost: Rule = (timeline, question) => {
  const { hosts, name: version, index } = question;
  const fact = factAt(timeline, index);
  if (fact.kind === "host.ignition") {
    const detail = printable(fact.fields.detail);
    const reason = clause(`a step of its config cannot be done (${detail})`, fact);
    return { ...reason, cause: rootCause("ignition-failed", hosts, fact) };
  }
  if (fact.kind === "host.cloud-config") {
    const text = printable(withoutErrorName(fact.fields.detail));
    return {
      ...clause(`a step failed (${text})`, fact),
      cause: rootCause("bad-configuration", hosts, fact),
    };
  }
  if (fact.kind !== "gate.failed" && fact.data.reason !== "panic") return null;
  const cause = rootCause("bad-release", hosts, publication(timeline, version, index), fact);
  return (
    (fact.kind === "gate.failed" && unhealthy(timeline, question, fact)) || {
      ...clause(fact.kind === "gate.failed" ? "" : "that release has a defect", ...cause.facts),
      cause,
    }
  );
};
