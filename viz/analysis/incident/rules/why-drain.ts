import { MINUTE } from "../../../../core/kernel/index.js";
import { fieldsOf, listOf, numberOf } from "../../../../core/view/index.js";
import { causeText, holdupOf } from "../../explain/index.js";
import { factAt, factsBack, lastFact, phraseOf, type Timeline } from "../../timeline/index.js";
import { scenarioOf } from "../settings.js";
import type { Rule } from "./question.js";
import { clause, joinReasons } from "./reason.js";
import { rootCause } from "./root-cause.js";

/** Why a node of a simulated Kubernetes cluster is not drained and rebooted, or keeps its lock. */
export const byKubernetes: Rule = (timeline, question) => {
  const asked = factAt(timeline, question.index);
  const at = asked.kind === "invariant.violated" ? asked.at : timeline.duration;
  const holdup = holdupOf(timeline, question.host, at);
  if (holdup === null) return null;
  const { facts, help, host, kind } = holdup;
  const text = causeText(holdup.text);
  const own = clause(text, ...facts);
  const because = (root: string) => ({
    ...own,
    cause: { ...rootCause(root, [host], ...facts), ...(help !== "" && { next: help }) },
  });
  if (kind === "blocked") return because("drain-blocked");
  if (kind === "busy" || kind === "turn") return because("rollout-policy");
  const { index } = facts.at(-1) ?? asked;
  const there = { hosts: [host], name: "", index };
  const deeper =
    kind === "no-api"
      ? question.ask("quorum", { ...there, hosts: membersOf(timeline) })
      : (question.ask("down", there) ?? question.ask("stalled", there));
  const fallback = because(
    kind === "holder-away" ? "stale-reboot-lock" : "lock-service-unreachable",
  );
  if (deeper === null) return fallback;
  return {
    who: [],
    text: `${text}: ${joinReasons([deeper]).text}`,
    facts: [...facts, ...deeper.facts],
    cause: kind === "holder-away" ? fallback.cause : (deeper.cause ?? fallback.cause),
  };
};

function membersOf(timeline: Timeline): string[] {
  const lost = lastFact(timeline, ["cluster.quorum"], timeline.length - 1, () => true);
  return [...(lost?.fields.members ?? [])];
}

/** Kubernetes notices within this time that a node has gone. */
const NOTICED_MAX = MINUTE;

/** The last ready pod of a workload was evicted, or its node went away. */
export const podsLost: Rule = (timeline, question) => {
  const { index, from } = question;
  const pod = lastFact(timeline, ["kubernetes.pod"], index, ({ fields }) =>
    fields.pod.startsWith(question.name),
  );
  if (pod?.at === from && /^(?:evicted|preempted|deleted)$/.test(pod.fields.event)) {
    const cause = rootCause("reboot-by-update", [pod.host], pod);
    const isReplicated = listOf(
      fieldsOf(fieldsOf(scenarioOf(timeline).kubernetes).cluster),
      "owners",
    )
      .map((owner) => fieldsOf(fieldsOf(owner).scale))
      .some((scale) => scale.name === question.name && numberOf(scale, "replicas") > 1);
    const next = isReplicated
      ? "see why no PodDisruptionBudget kept a replica ready"
      : "run more than one replica, with a PodDisruptionBudget that keeps one ready";
    return { ...clause(phraseOf(timeline, pod), pod), cause: { ...cause, next } };
  }
  const until = timeline.seekTime(from - NOTICED_MAX);
  const downs = [...factsBack(timeline, ["host.down"], index, { until })];
  const hosts = downs.map(({ host }) => host);
  const reasons = [
    ...downs.map((down) => question.ask("down", { hosts: [down.host], index: down.index })),
    question.ask("together", { hosts, index: downs[0]?.index ?? index }),
  ].filter((reason) => reason !== null);
  return reasons.length === 0 ? null : joinReasons(reasons);
};
