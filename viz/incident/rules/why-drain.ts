import { causeText, holdupOf } from "../../explain/index.js";
import { factAt, lastFact, type Timeline } from "../../timeline/index.js";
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
