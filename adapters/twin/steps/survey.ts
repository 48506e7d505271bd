import { formatDiagnostic } from "../../../core/kernel/index.js";
import {
  type DrainOptions,
  drainForecast,
  KUBECTL_DRAIN,
  type NodeDrain,
} from "../../../core/kubernetes/index.js";
import { type HostReading, nodeOf, type SurveyedNode } from "../../../core/status/index.js";
import { blockerText } from "../../../core/view/index.js";
import { KubectlError, listCluster, readInventories } from "../../inventory/index.js";
import { KubectlFailure, kubectlFor } from "./kubectl.js";
import { listNodes } from "./nodes.js";

type Drain = NonNullable<SurveyedNode["drain"]>;
type Consent = Partial<Pick<DrainOptions, "force" | "deleteEmptyDirData">>;

/** A drain gets so many reasons. `orrery plan drain` has all. */
const REASONS_MAX = 3;

/** Finds the node of each host, and forecasts its drain. It changes nothing. Returns them by the names of the hosts. */
export async function surveyNodes(
  context: string,
  readings: readonly HostReading[],
  consent: Consent = {},
): Promise<Map<string, SurveyedNode>> {
  const nodes = await listNodes(kubectlFor(context)).catch((error: unknown) => {
    if (error instanceof KubectlFailure) return error.message;
    throw error;
  });
  const found = readings.map(({ name, status }) => ({
    name,
    reading:
      typeof nodes === "string"
        ? { node: null, error: nodes }
        : nodeOf(status ?? { name, machineId: "", bootId: "" }, nodes),
  }));
  const names = found.flatMap(({ reading }) => reading.node?.name ?? []);
  const drainOf = names.length === 0 ? null : forecast(context, names, consent);
  return new Map(
    found.map(({ name, reading }) => {
      const drain = (reading.node && drainOf?.(reading.node.name)) ?? null;
      return [name, { ...reading, drain }];
    }),
  );
}

const unknown = (...reasons: string[]): Drain => ({ verdict: "unknown", reasons });

function readCluster(context: string) {
  try {
    const read = readInventories(listCluster(context), { file: `context ${context}` });
    return read.ok ? read.value : read.diagnostics.slice(0, 1).map(formatDiagnostic).join();
  } catch (error) {
    if (error instanceof KubectlError) return error.message;
    throw error;
  }
}

function forecast(context: string, names: readonly string[], consent: Consent) {
  const cluster = readCluster(context);
  if (typeof cluster === "string") return () => unknown(cluster);
  const { kubernetes, doubts = [] } = cluster;
  const gaps = doubts.flatMap(({ about, reason }) => (about === "policy" ? [] : reason));
  if (kubernetes === undefined || gaps.length > 0) return () => unknown(...gaps);
  const wanted = new Set(names);
  const lists = kubernetes.nodes.flatMap(({ name }, i) => (wanted.has(name) ? [[i]] : []));
  const { drains } = drainForecast(kubernetes, lists, { ...KUBECTL_DRAIN, ...consent });
  const byName = new Map(drains.map((drain) => [drain.nodes[0], summaryOf(drain)]));
  return (name: string) => byName.get(name) ?? unknown("the node has just left the cluster");
}

function summaryOf({ verdict, blockers, objections, doubts }: NodeDrain): Drain {
  const stays = [...blockers, ...objections].map((each) => `${each.pod}: ${blockerText(each)}`);
  const all = verdict === "unknown" ? doubts : stays;
  const more = all.length > REASONS_MAX ? [`and ${all.length - REASONS_MAX} more`] : [];
  return { verdict, reasons: [...all.slice(0, REASONS_MAX), ...more] };
}
