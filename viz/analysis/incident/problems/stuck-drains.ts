import { MINUTE } from "../../../../core/kernel/index.js";
import { formatDuration } from "../../../../core/view/index.js";
import { facts, type LoggedFact, type Timeline } from "../../timeline/index.js";
import type { Problem } from "./problem.js";
import { lengthOf } from "./spanned.js";

/** A run may end by chance while a budget waits for a host that reboots. */
const BLOCKED_MAX = 5 * MINUTE;

/** What a node can be stuck in, with the invariant that reports it and the facts that end it. */
const STAGES = [
  {
    invariant: "drain-finishes",
    ends: ["kubernetes.drain-finished", "kubernetes.reboot-ordered", "kubernetes.needs-no-reboot"],
    words: (host: string) => `the drain of ${host} was stuck`,
  },
  {
    invariant: "drain-lock-released",
    ends: ["kubernetes.lock-released", "kubernetes.lock-expired"],
    words: (host: string) => `${host} held the reboot lock`,
  },
] as const;

/**
 * Returns the drains and reboot locks that are stuck at the end of a run. A violated invariant alone doesn't say whether its
 * cause has lasted, and a run may be shorter than `stuck_after`.
 */
export function stuckDrains(timeline: Timeline): Problem[] {
  const violations = [...facts(timeline, ["invariant.violated"])];
  const blocked = blockedHosts(timeline);
  return STAGES.flatMap(({ invariant, ends, words }) => {
    // A controller that tries again takes its lock again, so the first attempt counts.
    const begun = new Map<string, LoggedFact>();
    for (const fact of facts(timeline, ["kubernetes.lock-taken", ...ends])) {
      if (fact.kind !== "kubernetes.lock-taken") begun.delete(fact.host);
      else if (!begun.has(fact.host)) begun.set(fact.host, fact);
    }
    return [...begun.values()].flatMap(({ host, index, at: from }): Problem[] => {
      const isViolated = violations.some(
        ({ fields, at }) =>
          fields.invariant === invariant && fields.hosts.includes(host) && at > from,
      );
      if (!isViolated && !(invariant === "drain-finishes" && blocked.has(host))) return [];
      const spans = [{ from, to: null }];
      const text = `${words(host)} for ${formatDuration(lengthOf({ spans }, timeline.duration))}`;
      return [{ kind: "rollout", names: [host], from, to: null, index, spans, text }];
    });
  });
}

/** The hosts whose drain a pod has blocked for long, and still does. */
function blockedHosts(timeline: Timeline): ReadonlySet<string> {
  const blocks = new Map<string, LoggedFact>();
  const kinds = ["kubernetes.drain-blocked", "kubernetes.pod", ...STAGES[0].ends] as const;
  for (const fact of facts(timeline, kinds)) {
    const isSamePod = blocks.get(fact.host)?.data.pod === fact.data.pod;
    if (fact.kind === "kubernetes.drain-blocked") {
      if (!isSamePod) blocks.set(fact.host, fact);
    } else if (fact.kind !== "kubernetes.pod" || isSamePod) blocks.delete(fact.host);
  }
  const long = [...blocks.values()].filter(({ at }) => timeline.duration - at >= BLOCKED_MAX);
  return new Set(long.map(({ host }) => host));
}
