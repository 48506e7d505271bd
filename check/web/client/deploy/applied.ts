/** Changes the version of manifests through the real API, as `helm upgrade` does: first the hooks, and then all objects at once. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { listNames } from "../../../../core/view/index.js";
import type { ApiPods } from "../../../../sim/programs/pods/index.js";
import type { ApiManifest, ApiSpec, NextPods } from "../../../../sim/scenario/index.js";
import type { Client } from "../../../client/index.js";
import { PODS_PATIENCE } from "../../../client/index.js";
import type { Change, Platform, Target } from "./platform.js";
import { hintsOn, SETTLING, staysUp } from "./workloads.js";

type Next = NextPods["workloads"][number];

const nameOf = ({ body }: ApiManifest): string => Object(body.metadata).name;

export class Applied implements Platform {
  readonly warning = undefined;

  constructor(
    private readonly client: Client,
    private readonly pods: ApiPods,
    private readonly api: ApiSpec,
    private readonly next: NextPods,
  ) {}

  get differs(): boolean {
    const [old = [], next = []] = [this.api.objects, this.api.next ?? []].map((all) =>
      all.filter((each) => !this.#workloadOf(each)?.hook),
    );
    return (
      next.some((object) => !old.some((each) => this.pods.applier.areEqual(each, object))) ||
      old.filter(({ body }) => body.kind !== "Job").length > next.length
    );
  }

  get hints(): string[] {
    return hintsOn(this.next);
  }

  whyFailed(sent: Micros): string | undefined {
    return this.pods.causes.whyFailed(sent)?.cause;
  }

  async stopWorkers(): Promise<boolean> {
    return false;
  }

  #workloadOf({ body: { kind, metadata } }: ApiManifest): Next | undefined {
    const { name, namespace } = Object(metadata);
    return this.next.workloads.find(
      (each) => each.kind === kind && each.name === name && each.namespace === namespace,
    );
  }

  /** Applies one wave. Returns the objects that it has changed. */
  #apply(target: Target, wave: Next["hook"]): ApiManifest[] {
    const { applier } = this.pods;
    const all = (target === "old" ? this.api.objects : this.api.next) ?? [];
    // A Job runs only at the first deploy of the next version.
    const own = all.filter(
      (each) =>
        this.#workloadOf(each)?.hook === wave && (each.body.kind !== "Job" || target === "new"),
    );
    const removed =
      wave === undefined ? applier.without(all).filter(({ body }) => body.kind !== "Job") : [];
    const rerun = own.filter(
      (each) => each.body.kind === "Job" && this.#workloadOf(each)?.change === "template",
    );
    for (const each of [...removed, ...rerun]) applier.remove(each);
    const changed = own.filter((each) => !applier.has(each));
    // A changed Secret or ConfigMap reaches the variables of a pod only when that pod is replaced.
    const restarted = own.filter((each) => {
      const { change, kind = "Job" } = this.#workloadOf(each) ?? {};
      const isDue =
        target === "again"
          ? change === "template" || change === "settings"
          : target === "old" && change === "settings";
      return isDue && kind !== "Job" && kind !== "Pod";
    });
    applier.apply(changed);
    for (const each of restarted) applier.restart(each);
    return [...changed, ...restarted, ...removed];
  }

  /** Returns whether all have come to their end. */
  async #settle(): Promise<boolean> {
    const { client, pods } = this;
    pods.noteProgress();
    for (let busyAt = client.now; client.now < busyAt + SETTLING; await client.sleep(SECOND / 2)) {
      if (pods.areReady) continue;
      busyAt = client.now;
      if (pods.isHopeless || client.now > pods.progressAt + PODS_PATIENCE) return false;
    }
    return true;
  }

  async deploy(target: Target): Promise<Change> {
    const done: ApiManifest[] = [];
    let obstacle: string | undefined;
    for (const wave of ["before", undefined, "after"] as const) {
      const changed = obstacle === undefined ? this.#apply(target, wave) : [];
      done.push(...changed);
      if (changed.length > 0 && !(await this.#settle()))
        obstacle = this.pods.whyUnready()[0] ?? "the update does not end";
    }
    const names = [...new Set(done.map(nameOf))];
    const what =
      names.length === 0
        ? "nothing was changed"
        : `${listNames(names)} ${names.length === 1 ? "was" : "were"} updated`;
    // Nothing says whether an operator promises to keep its service up.
    const overlaps = done.every((each) => {
      const workload = this.#workloadOf(each);
      return workload ? staysUp({ workload, wanted: workload.pods }) : !each.isCustom;
    });
    return { what, obstacle, overlaps };
  }
}
