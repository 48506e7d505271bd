/** Changes the version of manifests: first the hooks, and then each changed workload by its strategy. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { isUpdated, type RolledPod, updateStep } from "../../../../core/models/kubernetes/index.js";
import { listNames } from "../../../../core/view/index.js";
import type { ModelPods } from "../../../../sim/programs/pods/index.js";
import {
  type NextPods,
  templateNameOf,
  type WorkloadSpec,
} from "../../../../sim/scenario/index.js";
import type { Client } from "../../../client/index.js";
import { PODS_PATIENCE } from "../../../client/index.js";
import type { Change, Platform, Target } from "./platform.js";
import { causeInUpdate } from "./update-cause.js";

/** The watches of a controller take about so long. */
const SYNC: Micros = SECOND / 10;
/** A container without a probe counts as ready until it crashes. */
export const SETTLING: Micros = 4 * SECOND;
const RECREATE = { kind: "Recreate" } as const;

/** One workload on its way to a version. */
interface Update {
  readonly workload: WorkloadSpec;
  /** With their namespace: those that it wants, and those that it may have now. */
  readonly wanted: readonly string[];
  readonly known: readonly string[];
  /** The number of the first pod that has the wanted template. */
  readonly firstNew: number;
  /** The number of the pod in the snapshot whose spec a new pod gets. */
  readonly templateOf: (name: string) => number;
}

const namesOf = (workload: WorkloadSpec | undefined): string[] =>
  workload?.pods.map((pod) => `${workload.namespace}/${pod}`) ?? [];

/** Whether some of its pods are always ready. */
export function staysUp({
  workload: { kind, strategy },
  wanted,
}: Pick<Update, "workload" | "wanted">): boolean {
  if (kind === "Job") return true;
  if (strategy?.kind !== "RollingUpdate") return false;
  const pods = wanted.map((name, id) => ({
    id,
    name,
    isNew: false,
    isReady: true,
    isTerminating: false,
  }));
  const starting = updateStep(strategy, wanted, pods).create.map((name) => ({
    id: -1,
    name,
    isNew: true,
    isReady: false,
    isTerminating: false,
  }));
  return updateStep(strategy, wanted, [...pods, ...starting]).remove.length < pods.length;
}

export const hintsOn = ({ secrets }: NextPods): string[] =>
  secrets.map(
    (name) =>
      `the Secret ${name} has changed. If helm template has drawn new passwords, give it fixed values for both versions`,
  );

export class Workloads implements Platform {
  readonly warning = undefined;
  /** Those that the present deploy has begun. */
  #begun: readonly Update[] = [];

  constructor(
    private readonly client: Client,
    private readonly pods: ModelPods,
    private readonly old: readonly WorkloadSpec[],
    private readonly next: NextPods,
  ) {}

  get differs(): boolean {
    return this.next.workloads.some(
      ({ change, hook }) => change !== undefined && hook === undefined,
    );
  }

  get hints(): string[] {
    return hintsOn(this.next);
  }

  whyFailed(sent: Micros): string | undefined {
    const found = this.pods.causes.whyFailed(sent);
    if (found === undefined) return undefined;
    const { services = [] } = this.client.process.run.simulation.scenario.pods ?? {};
    const updated = this.#begun.map((each) => ({ ...each, staysUp: staysUp(each) }));
    return causeInUpdate(found, services, updated);
  }

  async stopWorkers(): Promise<boolean> {
    return false;
  }

  #updatesFor(target: Target, wave: "before" | "after" | undefined): Update[] {
    const { cluster } = this.pods;
    return this.next.workloads.flatMap((next): Update | [] => {
      const { kind, namespace, name, change, hook } = next;
      if (change === undefined || hook !== wave || (kind === "Job" && target !== "new")) return [];
      const old = this.old.find(
        (each) => each.kind === kind && each.namespace === namespace && each.name === name,
      );
      // A changed Secret or ConfigMap reaches a pod only when that pod is replaced.
      const isReplaced = change === "template" || (change === "settings" && target !== "new");
      const isOld = target === "old";
      return {
        workload: isOld ? (old ?? next) : next,
        wanted: namesOf(isOld ? old : next),
        known: [...namesOf(old), ...namesOf(next)],
        firstNew: isReplaced ? cluster.pods.length : 0,
        templateOf(pod) {
          const numberOf = (wanted: string): number =>
            cluster.pods.findIndex((each) => each.name === wanted);
          // Only a template ties the pod of a DaemonSet to its node.
          const template = isOld && kind !== "DaemonSet" ? -1 : numberOf(templateNameOf(pod));
          return template < 0 ? numberOf(pod) : template;
        },
      };
    });
  }

  /** Does what its controller would do now. Returns whether it is done. */
  #sync({ workload, wanted, known, firstNew, templateOf }: Update): boolean {
    const all = [...this.pods.cluster.pods.entries()].filter(([, { name }]) =>
      known.includes(name),
    );
    const isJob = workload.kind === "Job";
    const pods = all
      .filter(([id, { phase }]) => phase !== "Gone" && (phase !== "Ended" || id >= firstNew))
      .map(([id, { name, phase, isReady, isTerminating }]): RolledPod => {
        return {
          id,
          name,
          isNew: id >= firstNew,
          isReady: isJob ? phase === "Ended" : isReady,
          isTerminating,
        };
      });
    const { strategy = RECREATE } = workload;
    const { create, remove } = updateStep(strategy, wanted, pods);
    const created = create.map((name) => ({
      name,
      generation: all.filter(([, pod]) => pod.name === name).length,
      // The scheduler spreads the pods of one owner, so a surge pod prefers another node than its predecessor's.
      owner: this.pods.cluster.initial.pods[all[0]?.[0] ?? -1]?.owner ?? null,
      like: templateOf(name),
    }));
    this.pods.update(
      workload,
      created,
      remove.map(({ id }) => id),
    );
    return isUpdated(strategy, wanted, pods);
  }

  /** Returns whether all have come to their end. */
  async #roll(updates: readonly Update[]): Promise<boolean> {
    const { client, pods } = this;
    let [count, progressAt, busyAt] = [0, client.now, client.now];
    while (updates.length > 0 && client.now < busyAt + SETTLING) {
      if (updates.map((each) => this.#sync(each)).includes(false) || !pods.areReady)
        busyAt = client.now;
      if (count !== pods.cluster.pods.length)
        [count, progressAt] = [pods.cluster.pods.length, client.now];
      if (pods.isHopeless || client.now > progressAt + PODS_PATIENCE) return false;
      await client.sleep(SYNC);
    }
    return true;
  }

  async deploy(target: Target): Promise<Change> {
    const done: Update[] = [];
    let obstacle: string | undefined;
    for (const wave of ["before", undefined, "after"] as const) {
      const updates = obstacle === undefined ? this.#updatesFor(target, wave) : [];
      done.push(...updates);
      this.#begun = done;
      if (!(await this.#roll(updates)))
        obstacle = this.pods.whyUnready()[0] ?? "the update does not end";
    }
    const names = done.map(({ workload }) => workload.name);
    const what = `${listNames(names)} ${names.length === 1 ? "was" : "were"} updated`;
    const lacksNode = this.pods.cluster.pods.some(
      ({ phase, node }) => phase === "Pending" && node === null,
    );
    if (obstacle === undefined || !lacksNode || this.next.hasNodes)
      return { what, obstacle, overlaps: done.every(staysUp) };
    const advice = "The nodes were invented; add yours with: kubectl get nodes -o yaml";
    return { what, obstacle: `${obstacle}. ${advice}`, isInDoubt: true };
  }
}
