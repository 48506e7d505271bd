/** What a report says about the pods of manifests. */
import { factSentence, formatDuration, printable } from "../../../core/view/index.js";
import type { Broken, Tested } from "../../../sim/campaign/index.js";
import { ENDPOINTS_DELAY, type Scenario } from "../../../sim/scenario/index.js";
import { factAt, type LoggedFact, type Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Summary } from "./summary.js";

const STEPS_MAX = 12;
const HARMS_MAX = 6;

/** What went wrong with containers, what the runs assume, and what they lack. */
export function podLines({ pods }: Scenario, tested: Pick<Tested, "pods">): string[] {
  if (pods === undefined) return [];
  const { harms = [] } = tested.pods ?? {};
  const { low, high } = pods.endpointsDelay ?? ENDPOINTS_DELAY;
  const delay = `${formatDuration(low)} to ${formatDuration(high)}`;
  return [
    ...harms.slice(0, HARMS_MAX).map((harm) => `during a rollout, ${harm}`),
    ...(pods.endpointsDelay
      ? []
      : [
          `nodes learnt of changed endpoints after ${delay}; an ingress can take 30 s, so add your own times.endpoints to the policy`,
        ]),
    ...(pods.untested.length === 0
      ? []
      : [`not simulated, and so untested: ${pods.untested.join(", ")}`]),
  ].map(printable);
}

/** Those of the rollout, the pods and their containers. */
function isTelling({ kind, data }: LoggedFact): boolean {
  if (kind === "rollout.node") return data.step === "cordoned";
  return /^(?:kubelet\.|fault\.begin|host\.rebooting|program\.(?:started|ended)|rollout\.ended)/.test(
    kind,
  );
}

/**
 * Tells what happened to pods between the records that show a failure. A failed request has the drain before it, and a lost write
 * the first drain that follows it.
 */
export function podSummary(
  timeline: Timeline,
  { detail, cause = "", claims = [] }: Broken,
): Summary {
  const facts = Array.from({ length: timeline.length }, (_, i) => factAt(timeline, i));
  const began = facts.find(({ kind }) => kind === "rollout.started")?.seq ?? 0;
  const shown = facts.filter(({ seq }) => claims.includes(seq));
  const [from = began, to = Infinity] = [
    shown[0]?.kind.startsWith("rollout.") ? shown[0].seq : began,
    shown.at(-1)?.seq,
  ];
  const between = facts.filter((fact) => fact.seq >= from && fact.seq < to && isTelling(fact));
  // The pod that the cause names matters more than its neighbours.
  const about = between.filter(({ data }) => {
    const { pod, unit } = data;
    const workload = String(pod ?? unit ?? "").replace(/-\d+[a-z]*(?:\/.*)?$|\/.*/, "");
    return `${detail} ${cause}`.includes(workload);
  });
  const steps = [...new Set([...about.slice(0, STEPS_MAX), ...shown])]
    .sort((a, b) => a.seq - b.seq)
    .map((fact) => ({ at: fact.at, text: sentenceOf(timeline, fact) }));
  return { what: printable(detail), why: printable(cause), steps, versions: [] };
}

function sentenceOf({ names }: Timeline, { kind, host, data }: LoggedFact): string {
  const { unit, code, signal, reason } = data;
  if (kind === "program.started") return printable(`${unit} started on ${host}`);
  if (kind === "program.ended")
    return printable(
      `${unit} ${code === undefined ? `was ended by ${signal ?? (reason === "host-down" ? "the end of its node" : "SIGKILL")}` : `exited with status ${code}`}`,
    );
  return factSentence({ kind, host, data }, names);
}
