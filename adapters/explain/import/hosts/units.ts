import { SECOND } from "../../../../core/kernel/index.js";
import { textOf, textsOf } from "../../../../core/view/index.js";
import type { Finding, Pass } from "../program.js";
import { amended, type HostPass } from "./by-host.js";

/** Descriptions in the unit files that the programs of a cluster come with. */
const DESCRIBED: readonly (readonly [description: RegExp, unit: string])[] = [
  [/^etcd2$/, "etcd2.service"],
  [/^etcd \(System Application Container\)$/, "etcd-member.service"],
  [/^etcd(?: Server| key-value store| - highly-available key value store)?$/i, "etcd.service"],
  [/^Cluster reboot manager$/, "locksmithd.service"],
  [/^Update Engine$/, "update-engine.service"],
  [/^fleet daemon$/, "fleet.service"],
  [/^Zincati Update Agent$/, "zincati.service"],
  [/^OSTree Finalize Staged Deployment$/, "ostree-finalize-staged.service"],
  [/^Docker Application Container Engine$/, "docker.service"],
  [/^containerd container runtime$/, "containerd.service"],
  [/^kubelet: The Kubernetes Node Agent$|^Kubernetes Kubelet(?: Server)?$/, "kubelet.service"],
];

/** Whether systemd writes a line with a name and one with a description about the same event. */
function isSameEvent(named: Finding, described: Finding): boolean {
  if (named.host !== described.host || Math.abs(named.at - described.at) > SECOND) return false;
  if (named.kind === "systemd.job") return named.data.result === described.data.result;
  if (described.kind === "systemd.job")
    return described.data.result === "failed" && named.data.active === "failed";
  return (
    described.data.active === "inactive" &&
    (named.data.sub === "auto-restart" || named.data.active === "inactive")
  );
}

/** Gives units their names where systemd before version 250 wrote only a description. Without one, that is the name. */
export const nameUnits: Pass = (findings) => {
  const names = new Map<string, string>();
  const own = findings.facts.filter(
    ({ kind }) => kind === "systemd.unit" || kind === "systemd.job",
  );
  for (const [i, fact] of own.entries()) {
    const description = textOf(fact.data, "description");
    if (description === "" || names.has(description)) continue;
    // A job's name follows its description; a unit's name comes first.
    const near = fact.data.result === "dependency" ? [own[i + 1]] : [own[i - 1], own[i + 1]];
    const [named] = near.filter((other, side) => {
      const isInOrder = side === 0 || fact.kind === "systemd.job";
      return isInOrder && other?.data.unit !== undefined && isSameEvent(other, fact);
    });
    const unit = DESCRIBED.find(([text]) => text.test(description))?.[1];
    if (named !== undefined || unit !== undefined)
      names.set(description, named === undefined ? (unit ?? "") : textOf(named.data, "unit"));
  }
  const facts = findings.facts.map((fact) => {
    if (!fact.kind.startsWith("systemd.") || fact.data.description === undefined) return fact;
    const { description, ...data } = fact.data;
    return { ...fact, data: { unit: names.get(String(description)) ?? description, ...data } };
  });
  return { ...findings, facts };
};

/** Results that say why systemd itself ended a process. The signal that follows is only its means. */
const DECIDED = ["watchdog", "timeout", "oom-kill", "start-limit-hit"];

/** How long the lines about one failure may be apart: systemd waits 90 s for a process to end. */
const FAILURE_MAX = 200 * SECOND;

/** Whether a line begins another failure, although the log lacks the start in between. */
function isAnother(before: Finding, fact: Finding): boolean {
  const isRepeated = ["code", "limit"].some((field) => field in before.data && field in fact.data);
  const isLimit =
    fact.data.result === "start-limit-hit" && before.data.result !== "start-limit-hit";
  return isRepeated || isLimit || fact.at - before.at > FAILURE_MAX;
}

const isFailure = ({ data }: Finding): boolean =>
  data.active === "failed" || data.result === "failed";

/**
 * Replaces the failure in the head of `systemctl status` by that of the journal, which has the last words. Without one, it moves
 * behind the unit's earlier lines, which are printed below it, so that an earlier start does not seem to end it.
 */
export const placeStatusHeads: HostPass = (facts) => {
  let placed = [...facts];
  const heads = facts.filter(({ data }) => data.isOfStatus === true);
  for (const head of heads) {
    const own = placed.filter((fact) => fact.data.unit === head.data.unit && !heads.includes(fact));
    // The head has only whole seconds.
    const index = own.findLastIndex(({ at }) => at < head.at + SECOND);
    const last = own[index];
    const same = own.slice(Math.max(index, 0)).find(isFailure);
    if (same === undefined && last === undefined) continue;
    placed = placed.flatMap((fact) => {
      if (fact === head) return [];
      if (same !== undefined) return fact === same ? amended(fact, { isOfStatus: true }) : fact;
      return fact === last ? [fact, { ...head, at: Math.max(head.at, fact.at) }] : fact;
    });
  }
  return placed;
};

/** Makes one fact of the three to five lines of a failure, and drops the "Stopped" of an automatic restart. */
export const joinFailures: HostPass = (facts) => {
  const out: Finding[] = [];
  const positions = new Map<string, number>();
  const loops = new Map<string, { readonly failures: number; readonly at: number }>();
  let isLeaving = false;
  for (const found of facts) {
    if (found.kind === "host.up") positions.clear();
    if (/^host\.(?:up|rebooting|powering-off)$/.test(found.kind))
      isLeaving = found.kind !== "host.up";
    const unit = textOf(found.data, "unit");
    const isFailedJob = found.kind === "systemd.job" && found.data.result === "failed";
    if (found.kind !== "systemd.unit" && !isFailedJob) {
      const last = out.at(-1);
      // systemd writes two or three lines about the end of one job.
      const isRepeated =
        found.kind === "systemd.job" &&
        last?.kind === found.kind &&
        last.data.unit === unit &&
        found.at - last.at <= SECOND;
      if (!isRepeated) out.push(found);
      continue;
    }
    const failure = { unit, active: "failed", sub: "failed", result: "" };
    let fact: Finding = isFailedJob ? { ...found, kind: "systemd.unit", data: failure } : found;
    // A busy mount fails in many an orderly shutdown.
    if (isLeaving && unit.endsWith(".mount")) continue;
    const position = positions.get(unit) ?? -1;
    const before = out[position];
    const [was, is] = [before?.data.active, fact.data.active];
    if (fact.data.isSignalled === true && (isLeaving || was === "deactivating"))
      fact = amended(fact, { isSignalled: false });
    if (before !== undefined && is === "failed") {
      // A process that ends badly when it is told to stop has done no harm.
      const isStopped =
        was === "deactivating" ||
        (was === "inactive" && "code" in before.data && fact.at - before.at <= SECOND);
      if (isStopped)
        fact = amended(fact, { active: "inactive", sub: "dead", code: fact.data.code ?? "" });
      else if (was === "failed" && !isAnother(before, fact)) {
        const [first, second] = [textOf(before.data, "result"), textOf(fact.data, "result")];
        const result = DECIDED.includes(first) || second === "" ? first : second;
        // Later lines may be those of a process that cleans up.
        const { lastLines: _, ...more } = fact.data;
        out[position] = amended(before, { ...more, result });
        continue;
      }
    }
    if (fact.data.active === "failed") {
      const loop = loops.get(unit);
      const failures = loop !== undefined && fact.at - loop.at <= FAILURE_MAX ? loop.failures : 0;
      if (fact.data.result === "start-limit-hit") fact = amended(fact, { failures });
      else loops.set(unit, { failures: failures + 1, at: fact.at });
    }
    if (fact.data.sub === "auto-restart")
      fact = amended(fact, { result: before?.data.result ?? "" });
    const isEcho =
      fact.data.active === "inactive" &&
      (was === "inactive" || was === "failed" || before?.data.sub === "auto-restart");
    // Version 219 writes "Starting" after "Started".
    const isLate =
      fact.data.sub === "start" && was === "active" && fact.at - (before?.at ?? 0) < SECOND;
    const isRepeated =
      fact.data.sub === "auto-restart" &&
      before?.data.sub === "auto-restart" &&
      fact.at - before.at < SECOND;
    if (!isEcho && !isLate && !isRepeated) positions.set(unit, out.push(fact) - 1);
  }
  return out;
};

/** Makes one fact of the lines about an ordering cycle. */
export const joinCycles: HostPass = (facts) => {
  const out: Finding[] = [];
  let open = -1;
  for (const fact of facts) {
    if (!fact.kind.startsWith("systemd.cycle-")) {
      out.push(fact);
      continue;
    }
    const before = out[open];
    const isFound = fact.kind === "systemd.cycle-found";
    const isNew =
      before === undefined ||
      fact.at - before.at > 5 * SECOND ||
      (isFound && before.data.unit !== "");
    if (isNew)
      open = out.push({ ...fact, kind: "systemd.cycle-broken", data: { unit: "", cycle: [] } }) - 1;
    const joined = out[open] ?? fact;
    const named = textOf(fact.data, "units").match(/[^\s/]+(?=\/)/g) ?? [textOf(fact.data, "unit")];
    const cycle = [...new Set([...textsOf(joined.data, "cycle"), ...named])].slice(0, 50);
    out[open] = amended(
      joined,
      isFound ? { cycle } : { unit: joined.data.unit || textOf(fact.data, "unit") },
    );
  }
  return out;
};
