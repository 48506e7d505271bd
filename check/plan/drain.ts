import type { JudgedProperty } from "../../core/kernel/index.js";
import type { DrainForecast, NodeDrain } from "../../core/models/kubernetes/index.js";
import type { LimitResult } from "../../core/operate/plan/index.js";
import { counted, namesText, plural } from "../../core/view/index.js";
import { drainAnswer, type InputRemarks, limitText } from "../../viz/plan/index.js";
import { CLAIMS, property } from "./property.js";
import { STARTS_HELP } from "./starts.js";

export const DRAIN_PROPERTIES_HELP = `
Properties:
  ends          every drain ends, with these flags
  spare         the cluster can spare the nodes now
  unplaced      no replacement lacks room, or is refused
  stays-down    no workload is down until its node returns, and no pod is lost
${STARTS_HELP}
  storage       for a gate: no attached volume loses its last healthy replica
  outages       the limit of --require`;

/** The options of a drain that decide which properties apply. */
interface DrainQuestion {
  /** Only whether `kubectl drain` would succeed. */
  readonly predictsKubectl?: boolean | undefined;
  /** Whether the drain may begin now. */
  readonly gate?: boolean | undefined;
  /** That of `kubectl drain`, in µs. */
  readonly timeout?: number | undefined;
}

/** Judges drains by the default properties, and by the limits of `--require`. */
export function drainProperties(
  forecast: DrainForecast,
  input: InputRemarks,
  flags: DrainQuestion,
): JudgedProperty[] {
  const { drains, pods } = forecast;
  const answer = drainAnswer(forecast, input);
  const isStuck = drains.some(({ verdict }) => verdict !== "drains" && verdict !== "unknown");
  const isInDoubt = pods === 0 || drains.some(({ verdict }) => verdict === "unknown");
  const isRefused = flags.predictsKubectl && (flags.timeout ?? 0) < 0;
  let harm = isStuck ? answer : undefined;
  if (isRefused) harm = "kubectl drain fails with a negative --timeout. Pass 0 for no limit";
  const properties = [
    property("ends", { harm, doubt: isInDoubt ? answer : undefined, claim: answer }),
  ];
  const waiting = drains.filter(({ waits }) => waits !== undefined);
  if (waiting.length > 0) {
    const nodes = namesText(waiting.flatMap((drain) => drain.nodes));
    const detail = `${nodes} must wait: ${waiting[0]?.waits?.[0]}`;
    properties.push({ name: "spare", state: "broken", detail });
  }
  // kubectl succeeds once the pods have left, whatever becomes of their replacements.
  if (pods > 0 && (flags.gate || !flags.predictsKubectl))
    properties.push(...podProperties(drains, input, flags.gate === true));
  return [...properties, ...(input.limits ?? []).map((result) => limitProperty(forecast, result))];
}

/** A clause about the first drain in which `find` finds something. */
function firstIn(
  drains: readonly NodeDrain[],
  find: (drain: NodeDrain) => string | undefined,
): string | undefined {
  for (const drain of drains) {
    const found = find(drain);
    if (found !== undefined) return `after the drain of ${namesText(drain.nodes)}, ${found}`;
  }
  return undefined;
}

const about = (names: readonly string[] | undefined, one: string, several: string) =>
  names?.length ? `${namesText(names)} ${plural(names.length, one, several)}` : undefined;

/** A wait for a webhook is no refusal, because it ends when the webhook is back. */
function refusalIn({ homeless }: NodeDrain): string | undefined {
  const refused = homeless.find(({ refusal, webhook }) => refusal && webhook === undefined);
  return refused && `the replacement of ${refused.pod} ${refused.refusal}`;
}

/** @param nodesReturn - a controller brings each node back, which heals a lack of room and the outage of a pod that needs that node */
function podProperties(
  drains: readonly NodeDrain[],
  { gaps = [] }: InputRemarks,
  nodesReturn: boolean,
): JudgedProperty[] {
  const whileAway = (find: (drain: NodeDrain) => string | undefined): string | undefined =>
    nodesReturn ? undefined : firstIn(drains, find);
  const doubt =
    (gaps.length > 0 ? "the input lacks objects that could change this" : undefined) ??
    whileAway(({ unsure: [first] }) => first && `${first.pod} may have no place: ${first.doubt}`);
  const hasHomeless = drains.some(({ homeless }) => homeless.length > 0);
  return [
    property("unplaced", {
      harm:
        firstIn(drains, refusalIn) ??
        whileAway(({ crowded }) => about(crowded, "has no place", "have no place")),
      doubt: doubt ?? whileAway(({ overflows }) => overflows?.[0]),
      claim: hasHomeless ? `${CLAIMS.unplaced} once the nodes are back` : CLAIMS.unplaced,
    }),
    property("stays-down", {
      harm:
        whileAway(({ down }) => about(down, "stays down", "stay down")) ??
        firstIn(drains, ({ lost }) => lost?.[0] && `no controller replaces ${namesText(lost)}`),
      doubt,
      claim: CLAIMS["stays-down"],
    }),
  ];
}

function limitProperty(
  { drains, workloads }: DrainForecast,
  { holds, isUnknown, limit }: LimitResult,
): JudgedProperty {
  const count = workloads.filter(({ interruptedBy }) => interruptedBy.length > 0).length;
  const outages = `${counted(count, "workload")} ${plural(count, "loses its", "lose their")} last ready pod`;
  return property(limit.kind, {
    harm: holds || isUnknown ? undefined : outages,
    doubt: firstIn(drains, ({ overflows }) => overflows?.[0]),
    claim: limitText(limit),
  });
}
