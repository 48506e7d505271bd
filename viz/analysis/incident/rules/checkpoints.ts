import { formatDuration, printable } from "../../../../core/view/index.js";
import {
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  type Timeline,
} from "../../timeline/index.js";
import type { Rule } from "./question.js";
import { clause } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { type Sign, signOf } from "./sign.js";
import { ofThisStart, unitDid } from "./unit-reasons.js";
import { lastOn, publication } from "./why-down.js";

/** The leases that a restored program had written with, and that ran out while it was frozen. */
function leasesLostIn(
  timeline: Timeline,
  restored: LoggedFact<"criu.restored">,
): LoggedFact<"etcd.lease-expired">[] {
  const { host, index, data } = restored;
  const isOwn = (fact: LoggedFact<"criu.frozen" | "program.wrote">) => fact.data.unit === data.unit;
  const frozen = findFact(factsBack(timeline, ["criu.frozen"], index, { host }), isOwn);
  if (frozen === null) return [];
  const writes = [...facts(timeline, ["program.wrote"], 0, { host, until: frozen.index })];
  const leases = new Set(writes.filter(isOwn).map((write) => write.fields.lease));
  const expired = [...facts(timeline, ["etcd.lease-expired"], frozen.index, { until: index })];
  return expired.filter((fact) => leases.has(fact.fields.lease));
}

export const CHECKPOINT_SIGNS: readonly Sign[] = [
  signOf("criu.failed", (fact) => ({
    cause: `${fact.fields.step}-failed`,
    text: `${printable(fact.fields.unit)} on ${fact.host} lost its memory`,
    because: `its ${printable(fact.fields.step)} failed on ${printable(fact.fields.version)} (${printable(fact.fields.reason)})`,
  })),
  signOf("criu.restored", (fact, timeline) => {
    const [lost] = leasesLostIn(timeline, fact);
    if (lost === undefined) return null;
    const [key = "its keys"] = lost.fields.keys;
    const paused = formatDuration(fact.fields.paused);
    return {
      cause: "paused-beyond-lease",
      text: `${printable(fact.fields.unit)} on ${fact.host} went on without its lease of ${printable(key)}`,
      because: `it stood still for ${paused} in a checkpoint, and the lease lasts ${lost.fields.ttl} s`,
    };
  }),
];

/** The unit failed together with its restore. */
export const restoreFailed: Rule = (timeline, question) => {
  const failed = ofThisStart(timeline, question, ["criu.failed"], ({ fields, at }) => {
    return (
      fields.unit === question.name &&
      fields.step === "restore" &&
      at === timeline.store.at(question.index)
    );
  });
  if (failed === null) return null;
  const text = `could not be restored on ${printable(failed.fields.version)} (${printable(failed.fields.reason)})`;
  return unitDid(question, text, "restore-failed", failed);
};

/** A release came by a soft reboot, so it counted as good before its kernel had ever run. */
export const kernelNotTried: Rule = (timeline, { host, name: version, index }) => {
  if (lastOn(timeline, host, index, "host.down")?.fields.reason !== "panic") return null;
  const boots = [...facts(timeline, ["host.up"], 0, { host, until: index })];
  const first = boots.find(({ data }) => data.version === version);
  const soft = first === undefined ? null : lastOn(timeline, host, first.index, "host.rebooting");
  if (first === undefined || soft?.fields.method !== "soft-reboot") return null;
  const [good = null] = facts(timeline, ["update.marked-good"], first.index, {
    host,
    until: index,
  });
  if (good === null) return null;
  const shown = [publication(timeline, version, index), soft, good];
  const text = "its slot was marked good after a soft reboot, before its kernel had ever run";
  return { ...clause(text, ...shown), cause: rootCause("kernel-not-tried", [host], ...shown) };
};
