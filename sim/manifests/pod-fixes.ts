/** The changes of manifests that a check tries after a failure. What kubelets and proxies have seen suggests them. */
import { SECOND } from "../../core/kernel/index.js";
import type { PodFix } from "../runs/index.js";
import {
  ENDPOINTS_DELAY,
  type PodContainer,
  type PodsSpec,
  type WorkloadSpec,
} from "../scenario/index.js";

const SLEEP_SECONDS_MIN = 5;
const STARTUP_SECONDS = 300;
const READINESS = {
  initialDelaySeconds: 0,
  periodSeconds: 2,
  timeoutSeconds: 1,
  successThreshold: 1,
  failureThreshold: 3,
};

/** A workload with a change, and the change in words. */
type Change = readonly [workload: WorkloadSpec, words: string];

function withMains(
  workload: WorkloadSpec,
  change: (container: PodContainer, i: number) => object | false,
): WorkloadSpec {
  const first = workload.containers.findIndex(({ role }) => role === "main");
  const containers = workload.containers.map((each, i) =>
    i < first ? each : { ...each, ...change(each, i - first) },
  );
  return { ...workload, containers };
}

function changeOf(
  fix: PodFix,
  workload: WorkloadSpec,
  { endpointsDelay = ENDPOINTS_DELAY }: PodsSpec,
): Change {
  switch (fix.kind) {
    case "preStop": {
      const seconds = Math.max(SLEEP_SECONDS_MIN, Math.ceil(endpointsDelay.high / SECOND) + 2);
      // A hook that does more than wait must stay, unless it fails.
      const changed = withMains(workload, ({ preStop, place }) => {
        const { action } = preStop ?? {};
        const isTooShort =
          action === undefined ||
          fix.replacesHook === true ||
          (action.kind === "sleep" && action.seconds < seconds);
        return isTooShort && { preStop: { place, action: { kind: "sleep", seconds } } };
      });
      const words = `a preStop sleep of ${seconds} s in ${workload.name}`;
      if (workload.terminationGracePeriodSeconds > seconds) return [changed, words];
      const grace = workload.terminationGracePeriodSeconds + seconds;
      return [
        { ...changed, terminationGracePeriodSeconds: grace },
        `${words} and a grace period of ${grace} s`,
      ];
    }
    case "readinessProbe": {
      const action = { kind: "tcp", port: fix.port };
      const changed = withMains(
        workload,
        ({ readinessProbe, place }, i) =>
          i === 0 && !readinessProbe && { readinessProbe: { ...READINESS, place, action } },
      );
      return [changed, `a readiness probe of port ${fix.port} in ${workload.name}`];
    }
    case "startupProbe": {
      const changed = withMains(workload, ({ livenessProbe: probe, startupProbe }) => {
        if (probe === undefined || startupProbe !== undefined) return false;
        return {
          startupProbe: {
            ...probe,
            failureThreshold: Math.ceil(STARTUP_SECONDS / probe.periodSeconds),
          },
        };
      });
      return [changed, `a startup probe that allows ${STARTUP_SECONDS} s in ${workload.name}`];
    }
  }
}

/** Leaves out the fixes that the manifests have already. */
export function withFixes(
  given: PodsSpec,
  fixes: readonly PodFix[],
): { readonly pods: PodsSpec; readonly changes: string[] } {
  const changes: string[] = [];
  const workloads = given.workloads.map((first) => {
    let workload = first;
    for (const fix of fixes.filter((each) => each.workload === first.name)) {
      const [changed, words] = changeOf(fix, workload, given);
      if (JSON.stringify(changed) !== JSON.stringify(workload)) changes.push(words);
      workload = changed;
    }
    return workload;
  });
  // The pods of the real API are read during the run, and changed then.
  const api = given.api && { api: { ...given.api, fixes: [...fixes] } };
  return { pods: { ...given, workloads, ...api }, changes };
}
