/** The built-in client judges a run at its end, but users notice a problem with the first request that fails. */
import type { Micros } from "../../../../core/kernel/index.js";
import { counted, fieldsOf } from "../../../../core/view/index.js";
import {
  type ClientRequest,
  clientOf,
  factAt,
  facts,
  type LoggedFact,
  requestsOf,
  type Timeline,
} from "../../timeline/index.js";
import type { StoryStep } from "../problems/problem.js";
import { scenarioOf } from "../settings.js";

/** Undefined if the log shows no such request. @param blamed - the facts that the verdict names */
export function firstFailure(
  timeline: Timeline,
  blamed: readonly LoggedFact[],
): ClientRequest | undefined {
  if (clientOf(timeline.header) === null) return undefined;
  const failures = requestsOf(timeline).filter(({ outcome }) => outcome !== "served");
  const ofRollout = failures.find(({ index }) => blamed.some((fact) => fact.index === index));
  if (ofRollout !== undefined) return ofRollout;
  const [audit] = facts(timeline, ["program.audited"]);
  if (audit?.data.outcome === "unavailable") {
    const lastWrite = [...facts(timeline, ["program.confirmed"])].at(-1)?.at ?? 0;
    return failures.find(({ sent }) => sent > lastWrite);
  }
  // A lost write shows only when the client reads it back. The requests that failed during the fault say nothing about it.
  const { auditAt } = fieldsOf(scenarioOf(timeline).workload);
  if (audit?.data.outcome !== "lost" || typeof auditAt !== "number") return undefined;
  return failures.find(({ outcome, sent }) => outcome === "failed" && sent >= auditAt);
}

/** When the last failed request of a rollout was sent. Null if the verdict is about something else, or if none succeeds after it. */
export function recoveryIn(timeline: Timeline, blamed: readonly LoggedFact[]): Micros | null {
  if (blamed.every(({ kind }) => kind !== "program.unserved")) return null;
  const requests = requestsOf(timeline);
  const last = requests.findLast(({ outcome }) => outcome !== "served");
  return last === undefined || last === requests.at(-1) ? null : last.sent;
}

/** The moment at which a service began to fail for good. Empty if it has recovered, or if the log lacks its failures. */
export function outageSteps(timeline: Timeline): StoryStep[] {
  const [audit] = facts(timeline, ["program.audited"]);
  const first = audit?.data.outcome === "unavailable" ? firstFailure(timeline, []) : undefined;
  if (first === undefined) return [];
  const later = requestsOf(timeline).filter(({ sent }) => sent > first.sent);
  const failed = later.filter(({ outcome }) => outcome !== "served").length;
  const rest =
    failed === later.length
      ? `all ${counted(failed, "later request")}`
      : `${failed} of ${counted(later.length, "later request")}`;
  const { at, index, seq } = factAt(timeline, first.index);
  const text = `"${first.text}" at ${first.server} got ${first.got}${failed > 0 ? `, and ${rest} failed too` : ""}`;
  return [{ index, seq, at, host: first.server, text, role: "step", basis: "seen" }];
}

/** Whether the built-in client has read back all its writes, and only faults have ended its servers. Their outages were then the test. */
export function hasSurvived(timeline: Timeline): boolean {
  if (timeline.header.kind !== "run" || clientOf(timeline.header) === null) return false;
  const [audit] = facts(timeline, ["program.audited"]);
  if (audit?.data.outcome !== "kept") return false;
  // A rollout, a reboot, an upgrade and a trial stop servers without a fault, from their first fact on.
  const [order] = facts(timeline, [
    "operator.action",
    "program.trial",
    "rollout.started",
    "host.rebooting",
    "drain.started",
  ]);
  const isInjected = ({ at, host, index }: LoggedFact): boolean =>
    (order !== undefined && order.index < index) ||
    timeline.chronicle.faults.some(
      ({ from, hosts, to }) =>
        from <= at && at <= (to ?? at) && (hosts.length === 0 || hosts.includes(host)),
    );
  return [...facts(timeline, ["program.ended"])].every((end) => {
    const { code, reason, signal } = end.data;
    const isStopped = reason === "killed" || signal === "SIGTERM";
    return code === 0 || reason === "host-down" || (isStopped && isInjected(end));
  });
}
