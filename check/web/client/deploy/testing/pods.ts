/** The pods of manifests without a simulation. A new pod is ready after a second, and a removed one is gone at once. */
import { MINUTE, SECOND } from "../../../../../core/kernel/index.js";
import type { ModelPods } from "../../../../../sim/programs/pods/index.js";
import { templateNameOf, type WorkloadSpec } from "../../../../../sim/scenario/index.js";
import type { Client } from "../../../../client/client.js";

export const ROLLING = { kind: "RollingUpdate", maxSurge: 1, maxUnavailable: 0 };

/** A Deployment with one pod, whose template has changed. */
export const workloadOf = (name: string, fields: object = {}): WorkloadSpec =>
  Object({
    kind: "Deployment",
    namespace: "ns",
    name,
    pods: [`${name}-0`],
    strategy: ROLLING,
    change: "template",
    ...fields,
  });

/** By workload, what becomes of its new pods. `slow` ones take four minutes, `hopeless` ones crash, `unready` ones hang, and `pending` ones fit no node. */
export type Fates = Readonly<Record<string, "slow" | "hopeless" | "unready" | "pending">>;

export function scriptedPods(
  client: Client,
  old: readonly WorkloadSpec[],
  next: readonly WorkloadSpec[],
  fates: Fates = {},
) {
  const podOf = (name: string, phase: string) => ({
    name,
    phase,
    isReady: phase === "Running",
    isTerminating: false,
    node: phase === "Pending" ? null : 0,
    owner: `owner of ${name}`,
  });
  const namesOf = (workloads: readonly WorkloadSpec[]) =>
    workloads.flatMap(({ namespace, pods }) => pods.map((pod) => `${namespace}/${pod}`));
  const all = [
    ...namesOf(old).map((name) => podOf(name, "Running")),
    ...namesOf(next).map((name) => podOf(templateNameOf(name), "Gone")),
  ];
  /** Such as `create ns/web-0 like ns/web-0 next`, `ready ns/web-0` and `remove ns/web-0`. */
  const events: string[] = [];
  const created: object[] = [];
  const unready = () => all.filter(({ phase, isReady }) => !isReady && !/Gone|Ended/.test(phase));
  const fake = {
    cluster: { pods: all, initial: { pods: [...all] } },
    causes: { whyLost: () => undefined, whyFailed: () => undefined },
    isHopeless: false,
    get areReady() {
      return unready().length === 0;
    },
    whyUnready: () => unready().map(({ name }) => `${name} is not ready`),
    update(workload: WorkloadSpec, create: { name: string; like: number }[], remove: number[]) {
      const fate = fates[workload.name];
      for (const pod of remove.flatMap((id) => all[id] ?? [])) {
        Object.assign(pod, { phase: "Gone", isReady: false });
        events.push(`remove ${pod.name}`);
      }
      created.push(...create);
      for (const { name, like } of create) {
        const pod = podOf(name, fate === "pending" ? "Pending" : "Starting");
        all.push(pod);
        events.push(`create ${name} like ${all[like]?.name}`);
        fake.isHopeless ||= fate === "hopeless" || fate === "pending";
        if (fate !== undefined && fate !== "slow") continue;
        void client.sleep(fate === "slow" ? 4 * MINUTE : SECOND).then(() => {
          Object.assign(pod, podOf(name, workload.kind === "Job" ? "Ended" : "Running"));
          events.push(`ready ${name}`);
        });
      }
    },
  };
  return { pods: fake as unknown as ModelPods, events, created };
}
