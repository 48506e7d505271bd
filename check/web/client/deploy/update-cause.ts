/** The pods explain a failed request as during a drain. In an update, strategies and hooks matter, and budgets do not. */
import type { Pods } from "../../../../sim/programs/pods/index.js";
import { type PodService, selectsPod, type WorkloadSpec } from "../../../../sim/scenario/index.js";

type Cause = NonNullable<ReturnType<Pods["causes"]["whyFailed"]>>;

interface Updated {
  readonly workload: WorkloadSpec;
  /** Whether its strategy always keeps some of its pods ready. */
  readonly staysUp: boolean;
}

/** What would keep a pod ready during a drain. No controller asks a budget before it replaces a pod. */
const LACK_IN_DRAIN = /, and \S+ has (?:no disruption budget|only one replica) \(.*\)$/;

/** Undefined if the strategy does not explain it, as for a StatefulSet with several pods. */
function whyAllStop({ name, pods, strategy }: WorkloadSpec): string | undefined {
  if (strategy?.kind === "Recreate")
    return `${name} has the strategy Recreate, which stops all old pods before it starts a new one`;
  if (strategy?.kind === "RollingUpdate")
    return `the maxUnavailable of ${name} lets all its pods stop before a new one is ready`;
  return pods.length === 1 ? `the only pod of ${name} stops before the new one starts` : undefined;
}

/** Returns what follows "because". */
export function causeInUpdate(
  { cause, fix }: Cause,
  services: readonly PodService[],
  updated: readonly Updated[],
): string {
  const plain = cause.replace(LACK_IN_DRAIN, "");
  for (const { workload, staysUp } of updated) {
    const { kind, name, place } = workload;
    for (const service of services.filter((each) => selectsPod(each, workload))) {
      // A probe would only hide that the labels are wrong.
      if (kind === "Job" && fix?.kind === "readinessProbe" && fix.workload === name)
        return `the Service ${service.name} selects the pod of the Job ${name}, which does not listen on port ${fix.port} (${place})`;
      const isEmpty = plain === `the Service ${service.name} had no ready pod`;
      const why = isEmpty && !staysUp ? whyAllStop(workload) : undefined;
      if (why !== undefined) return `${plain}, and ${why} (${place})`;
    }
  }
  return plain;
}
