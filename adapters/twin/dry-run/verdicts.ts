import {
  type DrainForecast,
  type PodSpec,
  replacementSpec,
  type Snapshot,
} from "../../../core/models/kubernetes/index.js";
import type { Verification, VerifiedDrain } from "../../../viz/plan/index.js";
import type { Answer } from "./answers.js";
import type { DryRun } from "./requests.js";

/** Gives the replacements the server's answers, so that the simulation decides whether a drain waits for them. */
export function withReplacements(snapshot: Snapshot, runs: readonly DryRun[]): Snapshot {
  const answers = new Map(
    runs.filter(({ of }) => of === "replacement").map((run) => [run.pod, run]),
  );
  // Equal pods must go on sharing a spec.
  const specs = new Map<PodSpec, Map<string, PodSpec>>();
  const pods = snapshot.pods.map((pod) => {
    const answer = answers.get(pod.name);
    if (answer === undefined) return pod;
    const known = specs.get(pod.spec) ?? new Map<string, PodSpec>();
    const key = `${answer.outcome} ${answer.message}`;
    const spec = known.get(key) ?? {
      ...pod.spec,
      next: answered(replacementSpec(pod.spec), answer),
    };
    specs.set(pod.spec, known.set(key, spec));
    return { ...pod, spec };
  });
  return { ...snapshot, pods };
}

function answered(next: PodSpec, { message, outcome }: Answer): PodSpec {
  // The server knows the exemptions from Pod Security, and what webhooks do to the pod.
  const { refusal: _, ...rest } = next;
  const doubts = next.doubts.filter((doubt) => !doubt.includes("may violate Pod Security"));
  switch (outcome) {
    case "admitted":
      return { ...rest, doubts };
    case "refused":
      return { ...rest, doubts: [], refusal: `is refused in a dry run: ${message}` };
    case "refused-now":
      // The server can't say whether a drain frees enough of a quota, but the snapshot can.
      if (next.refusal?.includes("of the quota"))
        return answered(next, { message, outcome: "refused" });
      return { ...rest, doubts: [`its replacement is refused now: ${message}`, ...doubts] };
    case "no-template":
      return { ...next, doubts: [...next.doubts, `its replacement was not checked: ${message}`] };
    case "failed":
      return next;
  }
}

/** A refused eviction blocks its drain. No drain is sure to end if one of its dry runs has failed. */
export function withVerdicts(forecast: DrainForecast, runs: readonly DryRun[]): DrainForecast {
  const open = runs.filter(({ outcome }) => outcome !== "admitted");
  const drains = forecast.drains.map((drain): VerifiedDrain => {
    const { apparent: _, ...rest } = drain;
    const own = open.filter(({ node }) => drain.nodes.includes(node));
    const refusedEvictions = own
      .filter(({ of, outcome }) => of === "eviction" && outcome === "refused")
      .map(({ message, pod }) => ({ pod, message }));
    if (refusedEvictions.length > 0) {
      // The blockers of other verdicts are only possible ones.
      const blockers = drain.verdict === "blocked" ? drain.blockers : [];
      return { ...rest, verdict: "blocked", blockers, doubts: [], refusedEvictions };
    }
    const doubts = own.flatMap(({ message, of, outcome, pod }) => {
      if (outcome === "failed") return `${pod}: its ${of} was not checked: ${message}`;
      return of === "eviction" ? `${pod}: its eviction is refused now: ${message}` : [];
    });
    const isBad = drain.verdict === "blocked" || drain.verdict === "depends";
    if (isBad || doubts.length === 0) return drain;
    return { ...rest, verdict: "unknown", doubts: [...doubts, ...drain.doubts] };
  });
  return { ...forecast, drains };
}

/** Counts the answers, and groups the pods that have the same bad one. */
export function verificationOf(runs: readonly DryRun[]): Verification {
  const findings = new Map<string, Verification["findings"][number] & { pods: string[] }>();
  const answers = { eviction: 0, replacement: 0 };
  for (const { message, of, outcome, pod } of runs) {
    const isChecked = outcome !== "failed" && outcome !== "no-template";
    if (isChecked) answers[of]++;
    if (outcome === "admitted") continue;
    const key = `${of} ${outcome} ${message}`;
    const result = isChecked ? outcome : "not-checked";
    const finding = findings.getOrInsert(key, { of, result, message, pods: [] });
    finding.pods.push(pod);
  }
  return {
    evictions: answers.eviction,
    replacements: answers.replacement,
    findings: [...findings.values()],
  };
}
