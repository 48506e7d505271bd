import type { Node } from "../../../../core/models/kubernetes/index.js";
import type { BudgetDraft } from "./budgets.js";
import type { SpecDraft } from "./pod-spec.js";
import type { PodDraft } from "./pods.js";
import type { Controller } from "./values.js";
import type { Workloads } from "./workloads.js";

export type DraftedPod = PodDraft & {
  readonly spec: SpecDraft;
  /** The JSON of `heritageOf`. A pod that a manifest adds has none. */
  readonly heritage?: string;
  /** A manifest has its controller make it anew. See `afterUpdates`. */
  readonly isUpdated?: true;
};

/** What manifests change. Pods and budgets are keyed by `namespace/name`. */
export interface Drafts {
  readonly nodes: readonly Node[];
  readonly pods: Map<string, DraftedPod>;
  readonly budgets: Map<string, BudgetDraft>;
  readonly workloads: Workloads;
}

/** The key of a pod in `Drafts`. A pod written by hand may have no namespace in its name. */
export const keyOf = ({ name, spec }: DraftedPod): string =>
  name.includes("/") ? name : `${spec.namespace}/${name}`;

/** A pod that waits for the scheduler. */
export const waitingPod = (name: string, spec: SpecDraft, owner: Controller): DraftedPod => ({
  name,
  spec,
  node: "",
  owner,
  phase: "Pending",
  isReady: false,
  isFailing: false,
  isTerminating: false,
  isUnschedulable: false,
  pendingSince: null,
  deadline: "",
  held: null,
});
