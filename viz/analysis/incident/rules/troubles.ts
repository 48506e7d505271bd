/**
 * Full disks, lack of memory, bad certificates, hung processes and updates without a reboot in runs. The rules read what the
 * hosts have shown, which are the same facts as in real logs. The record of a fault only adds where it began.
 */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import {
  CERTIFICATE_PROBLEMS,
  ETCD_FAILURES,
  ITS,
  listNames,
  ofOne,
  type Predicate,
  printable,
  says,
  textOf,
  WAS,
} from "../../../../core/view/index.js";
import {
  type ByKind,
  byKind,
  cached,
  facts,
  factsBack,
  findFact,
  kindsIn,
  type LoggedFact,
  type Span,
  type Timeline,
} from "../../timeline/index.js";
import { type Disturbance, faultOn } from "../disturbances.js";
import { whyUpdateFailed } from "../real/host-updates.js";
import { lapseAt } from "../unit-history.js";
import type { Rule } from "./question.js";
import { did, joinReasons, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { type Sign, signOf } from "./sign.js";
import { ofThisStart, said, stateOf, unitDid } from "./unit-reasons.js";
import { lastOn, publication, versionAt } from "./why-down.js";
import { isEtcdUnit } from "./why-ended.js";

/** The record of the fault that lasted on the host of a fact. */
const originOf = (timeline: Timeline, { host, at }: LoggedFact, ...kinds: readonly string[]) =>
  faultOn(timeline, host, at, ...kinds)?.fact ?? null;

type Meaning = readonly [text: Predicate, cause: string, fault: string];

/** What each fact says about its unit. */
const MEANINGS: ByKind<Meaning> = {
  "etcd.failed": (fact) => {
    const { failure } = fact.fields;
    return [ETCD_FAILURES[failure] ?? "failed", failure, failure];
  },
  "host.disk-full": () => ["had a full disk", "disk-full", "disk-full"],
  "host.disk-error": () => [says`could not write to ${ITS} disk`, "disk-error", "disk-error"],
  "host.last-words": () => [says`found ${ITS} port in use`, "port-in-use", "port-in-use"],
  "host.out-of-memory": ({ fields }) => [
    fields.limit
      ? says`${WAS} killed at ${ITS} memory limit`
      : says`${WAS} killed for lack of memory`,
    ...(["oom-kill", "out-of-memory"] as const),
  ],
};

/** The start of a restart follows its stop within this time. */
const RESTART_MAX = 10 * SECOND;

/** Its process ran into a trouble of the host: the one that ended, or the one that a restart put in its place. */
export const troubled: Rule = (timeline, question) => {
  const { host, name, index, from, to } = question;
  const kinds = [...kindsIn(MEANINGS), "host.unit-hung" as const];
  const isIts = ({ data }: LoggedFact) => {
    const unit = textOf(data, "unit");
    return unit === name || (isEtcdUnit(name) && (unit === "" || isEtcdUnit(unit)));
  };
  const until = timeline.seekTime(Math.min(from + RESTART_MAX, to ?? Infinity));
  const isFailedStart = (fact: LoggedFact) => isIts(fact) && /failed|disk|words/.test(fact.kind);
  const fact =
    ofThisStart(timeline, question, kinds, isIts) ??
    (lapseAt(timeline, host, name, index)?.isByJob === true
      ? findFact(facts(timeline, kinds, index, { host, until }), isFailedStart)
      : null);
  if (fact?.kind === "host.unit-hung") return whyHung(timeline, fact);
  const meaning = fact === null ? undefined : byKind(MEANINGS, fact);
  if (fact === null || meaning === undefined) return null;
  const [text, cause, fault] = meaning;
  return unitDid(question, text, cause, originOf(timeline, fact, fault), fact);
};

/** The package update that has restarted a unit at a time, after the action that published it; nothing if there is none. */
function packageUpdate(timeline: Timeline, host: string, unit: string, index: number) {
  const update = lastOn(timeline, host, index, "host.packages-updated");
  if (update === null || !update.fields.restarts.includes(unit)) return null;
  const isRunning = ({ fields }: LoggedFact<"systemd.unit">) => fields.active === "active";
  // A unit that has come up again since then is down for another reason.
  if ((stateOf(timeline, host, unit, index - 1, isRunning)?.index ?? Infinity) > update.index)
    return null;
  const { packages } = update.fields;
  const published = findFact(
    factsBack(timeline, ["operator.action"], update.index),
    ({ fields }) => fields.do === "publish-package" && packages.includes(fields.package),
  );
  return { text: `the automatic update of ${listNames(packages)}`, shown: [published, update] };
}

/** A package update restarted it. */
export const restartedByPackage: Rule = (timeline, question) => {
  const update = packageUpdate(timeline, question.host, question.name, question.index);
  return (
    update &&
    unitDid(question, says`${WAS} restarted by ${update.text}`, "package-update", ...update.shown)
  );
};

/** Why a host lost a part of its network's setup. */
export function whySetupLost(timeline: Timeline, fact: LoggedFact): Reason {
  const { host, index } = fact;
  const unit = said(fact, "unit");
  const update = packageUpdate(timeline, host, unit, index);
  const lost = `lost the ${said(fact, "name")} from the boot when`;
  const reason =
    update === null
      ? did(host, `${lost} ${unit} stopped`, "boot-setup-lost", fact)
      : did(
          host,
          `${lost} ${update.text} restarted ${unit}`,
          "package-update",
          ...update.shown,
          fact,
        );
  const next = `reboot the hosts, or set up the ${said(fact, "name")} at each start of ${unit}`;
  const stop = update === null ? "" : "stop the timer of package updates on all hosts; then ";
  return { ...reason, cause: reason.cause && { ...reason.cause, unit, next: `${stop}${next}` } };
}

const certificateCause = ({ data }: LoggedFact): string =>
  data.problem === "expired" ? "tls-expired" : "tls-wrong-certificate";

const flawOf = ({ data }: LoggedFact): string =>
  CERTIFICATE_PROBLEMS[textOf(data, "problem")] ?? "a bad certificate";

/** Why two members refuse each other. It shows only when they connect anew, so the start that led to it is part of the story. */
export function whyRefused(timeline: Timeline, { fact, hosts, others }: Disturbance): Reason {
  const [owner = ""] = hosts;
  const start = [...hosts, ...others]
    .map((host) => lastOn(timeline, host, fact.index, "etcd.started"))
    .find((started) => started?.at === fact.at);
  const origin = originOf(timeline, { ...fact, host: owner }, "bad-certificate");
  const text = `had ${flawOf(fact)}, which the peers refused at the next connection`;
  return did(owner, text, certificateCause(fact), origin, start ?? null, fact);
}

/** A refused certificate is a problem even if the other members keep the quorum. */
export const CERTIFICATE_SIGN: Sign = signOf("etcd.certificate-refused", (fact) =>
  "source" in fact.data
    ? null
    : {
        cause: certificateCause(fact),
        hosts: [fact.fields.isOwn ? fact.host : fact.fields.peer],
      },
);

/** Clients and members could not connect because of a certificate that was still bad. */
export const handshakeFailed: Rule = (timeline, { from, to }) => {
  const until = timeline.seekTime(to ?? timeline.duration);
  const reasons = [...facts(timeline, ["etcd.certificate-refused"], 0, { until })].flatMap(
    (fact) => {
      const fault = faultOn(timeline, fact.host, fact.at, "bad-certificate");
      if (!fact.fields.isOwn || (fault?.to ?? Infinity) < from) return [];
      const text = `had ${flawOf(fact)}, which ${printable(fact.fields.address)} refused`;
      return did(fact.host, text, certificateCause(fact), fault?.fact ?? null, fact);
    },
  );
  return reasons.length === 0 ? null : joinReasons(reasons);
};

/** A time in which a unit was active, but did not work. */
export interface Hang extends Span {
  readonly fact: LoggedFact;
  readonly unit: string;
}

/** All hangs of a run. One ends when its unit stops being active. */
export const hangs = cached((timeline): readonly Hang[] =>
  [...facts(timeline, ["host.unit-hung"])].map((fact) => {
    const { host, index, data, fields, at } = fact;
    const end = findFact(
      facts(timeline, ["systemd.unit", "host.down"], index + 1, { host }),
      (later) =>
        later.kind === "host.down" ||
        (later.data.unit === data.unit && /^(?:failed|inactive)$/.test(later.fields.active)),
    );
    return { fact, unit: fields.unit, from: at, to: end?.at ?? null };
  }),
);

/** Says which of some units of a host hung at a time; null if none did. */
export function hungOn(timeline: Timeline, host: string, at: Micros, units = /^/): Reason | null {
  const hang = hangs(timeline).find(
    ({ fact, unit, from, to }) =>
      fact.host === host && units.test(unit) && from <= at && at < (to ?? Infinity),
  );
  return hang === undefined ? null : whyHung(timeline, hang.fact);
}

function whyHung(timeline: Timeline, fact: LoggedFact): Reason {
  const { host } = fact;
  const unit = textOf(fact.data, "unit");
  const defect = lastOn(timeline, host, fact.index, "host.defect");
  const booted = lastOn(timeline, host, fact.index, "host.up")?.index ?? fact.index;
  const version = defect?.at === fact.at ? versionAt(timeline, host, booted) : "";
  const cause =
    version === ""
      ? rootCause("process-hung", [host], originOf(timeline, fact, "hang"), fact)
      : rootCause("bad-release", [host], publication(timeline, version, booted), fact);
  const text = version === "" ? "hung" : `hangs on ${version}`;
  return { who: [unit], text, facts: cause.facts, cause: { ...cause, unit } };
}

/** The attempts of a host to update that failed one after the other. */
export interface FailedUpdate extends Span {
  readonly attempts: readonly LoggedFact[];
}

/** By host, the attempts that failed for a trouble. They are over when the host boots another release. */
export const failedUpdates = cached((timeline): ReadonlyMap<string, readonly FailedUpdate[]> => {
  const found = new Map<string, (Span & { attempts: LoggedFact[] })[]>();
  const versions = new Map<string, unknown>();
  for (const fact of facts(timeline, ["update.failed", "host.up"])) {
    const { kind, host, data, at } = fact;
    const all = found.get(host) ?? [];
    const open = all.at(-1)?.to === null ? all.at(-1) : undefined;
    if (kind === "host.up") {
      if (open !== undefined && versions.get(host) !== data.version) open.to = at;
      versions.set(host, data.version);
    } else if (data.step === undefined) continue;
    else if (open === undefined)
      found.set(host, [...all, { from: at, to: null, attempts: [fact] }]);
    else open.attempts.push(fact);
  }
  return found;
});

/** The update of the host still failed at the time of the question, or at the end of the log if the question lasts. */
export const updateFailed: Rule = (timeline, { host, from, to }) => {
  const at = to === null ? timeline.duration : from;
  const failed = failedUpdates(timeline)
    .get(host)
    ?.find((one) => one.from <= at && at < (one.to ?? Infinity));
  const [first] = failed?.attempts ?? [];
  const last = failed?.attempts.at(-1);
  if (first === undefined || last === undefined) return null;
  const reason = whyUpdateFailed(last);
  const origin = originOf(timeline, last, "disk-full", "disk-error", "boot-full", "finalize-fails");
  // A failed write alone may be a bad payload, but a run also shows the fault.
  const isDisk = last.data.step === "write" && originOf(timeline, last, "disk-error") !== null;
  const kind = isDisk ? "disk-error" : (reason.cause?.kind ?? "unknown");
  const cause = rootCause(kind, [host], origin, first);
  const ofDisk = isDisk && { text: "its disk failed", missing: [] };
  return { ...reason, ...ofDisk, facts: [...cause.facts, last], cause };
};

/** With systemd's default timeouts, a shutdown has killed what hangs within this time. */
const SHUTDOWN_MAX = 180 * SECOND;

/** Its shutdown waits for a unit that hangs. */
export const shutdownHeld: Rule = (timeline, { host, index }) => {
  const begun = lastOn(timeline, host, index, "host.rebooting", "host.up");
  if (begun?.kind !== "host.rebooting" || begun.at + SHUTDOWN_MAX > timeline.duration) return null;
  const hung = hungOn(timeline, host, begun.at + SHUTDOWN_MAX);
  if (hung === null || hungOn(timeline, host, begun.at) === null) return null;
  const text = says`waited in ${ITS} shutdown for ${hung.who.join()}, which ${ofOne(hung.text)}`;
  return { ...hung, who: [host], text, facts: [...hung.facts, begun] };
};
