/** Tells a failure of the pods of manifests. */
import { factSentence, printable } from "../../../../core/view/index.js";
import { factAt, type LoggedFact, type Timeline } from "../../timeline/index.js";
import type { Row } from "./trace.js";
import type { PropertyVerdict } from "./violation.js";

const STEPS_MAX = 12;
const LEADERS_MAX = 3;
/** What the model or a real controller adds to the name of a workload: `-0a`, `-1`, `-x7k2p` or `-5d9c8b7f6-x7k2p`. */
const POD_SUFFIX = /(?:-[bcdfghj-np-tv-xz24-9]{6,10})?-[bcdfghj-np-tv-xz24-9]{5}$|-\d+[a-z]*$/;

/** Those of the rollout, the pods and their containers. */
function isTelling({ kind, data }: LoggedFact): boolean {
  if (kind === "rollout.node") return data.step === "cordoned";
  return /^(?:kubelet\.(?!untested)|api\.(?:lease|label|endpoints)|kubernetes\.cordoned|fault\.begin|host\.rebooting|program\.(?:started|ended)|rollout\.ended)/.test(
    kind,
  );
}

/**
 * Tells what happened to pods between the records that show a failure. A failed request has the drain before it, and a lost write
 * the first drain that follows it.
 */
export function podFailure(
  timeline: Timeline,
  { detail, cause = "", claims = [] }: PropertyVerdict,
): { readonly what: string; readonly why: string; readonly rows: Row[] } {
  const facts = Array.from({ length: timeline.length }, (_, i) => factAt(timeline, i));
  const kills = facts.filter(({ kind, data }) => kind === "api.wrote" && data.fault !== undefined);
  // The drains before the kill of an operator have gone well, and would leave no room for what follows it.
  const start = kills[0]
    ? facts.findLast(({ kind, seq }) => kind === "fault.begin" && seq < (kills[0]?.seq ?? 0))
    : facts.find(({ kind }) => kind === "rollout.started");
  // A drill of nodes has no rollout.
  const began = (start ?? facts.find(({ kind }) => kind === "fault.begin"))?.seq ?? 0;
  const shown = facts.filter(({ seq }) => claims.includes(seq));
  const [from = began, to = Infinity] = [
    shown[0] && /^(?:rollout|kubernetes)\./.test(shown[0].kind) ? shown[0].seq : began,
    shown.at(-1)?.seq,
  ];
  const between = facts.filter((fact) => fact.seq >= from && fact.seq < to && isTelling(fact));
  // The pod that the cause names matters more than its neighbours, and so does an operator that was killed.
  const named = [detail, cause, ...kills.map(({ data }) => data.workload)].join(" ");
  const about = between.filter(({ kind, data }) => {
    const { pod, unit } = data;
    const workload = String(pod ?? unit ?? "")
      .replace(/\/.*/, "")
      .replace(POD_SUFFIX, "");
    return kind.startsWith("api.") || named.includes(workload);
  });
  const steps = [...leadersBefore(facts, from), ...about.slice(0, STEPS_MAX), ...kills];
  const rows = [...new Set([...steps, ...shown])]
    .sort((a, b) => a.seq - b.seq)
    .map((fact): Row => {
      const { at, host, index, kind } = fact;
      const isOrigin = ["fault.begin", "rollout.node", "kubernetes.cordoned"].includes(kind);
      const role = fact === shown.at(-1) ? "loss" : isOrigin ? "origin" : "step";
      return { at, host, index, role, text: sentenceOf(timeline, fact) };
    });
  return { what: printable(detail), why: printable(cause), rows };
}

/** The facts that say who led at a time: the last ones of each Lease, of each Service, and of each label that a program has moved. */
function leadersBefore(facts: readonly LoggedFact[], seq: number): LoggedFact[] {
  const latest = new Map<string, LoggedFact>();
  for (const fact of facts) {
    const { lease, service, label, value } = fact.data;
    if (fact.seq < seq && /^api\.(?:lease|label|endpoints)/.test(fact.kind) && value !== "")
      latest.set(`${fact.kind} ${lease ?? service ?? `${label}=${value}`}`, fact);
  }
  return [...latest.values()].slice(-LEADERS_MAX);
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
