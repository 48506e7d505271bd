import { type Budget, selects } from "../../../../../core/models/kubernetes/index.js";
import { groupBy } from "../../../../../core/view/index.js";
import type { BudgetDraft } from "../budgets.js";
import type { DraftedPod } from "../drafts.js";
import type { Controller } from "../values.js";
import { cloudNativePg } from "./cloudnative-pg.js";
import { type Covering, retired } from "./covering.js";
import { rookCluster } from "./rook.js";

/** What an operator does about drains. */
interface Operator {
  /** Returns budgets that act as those of one of its objects do under its control. By default they stay as they are. */
  readonly budgets?: (
    own: readonly Covering[],
    inNamespace: readonly DraftedPod[],
  ) => readonly BudgetDraft[];
  /** Why somebody else's budget for its pods may allow more than it says. By default it doesn't. */
  readonly doubt?: string;
}

const doubting =
  (
    doubt: string,
    applies: (budget: Covering) => boolean = () => true,
  ): NonNullable<Operator["budgets"]> =>
  (own) =>
    own.map((each) => (applies(each) ? { ...each, budget: { ...each.budget, doubt } } : each));

const PLAIN: Operator = {};

/** By the group and kind of the object that owns budgets or pods. */
const OPERATORS: ReadonlyMap<string, Operator> = new Map<string, Operator>([
  ...["ReplicaSet", "ReplicationController", "Deployment", "StatefulSet", "DaemonSet", "Node"].map(
    (kind) => [kind, PLAIN] as const,
  ),
  ["Job", { doubt: "its pods belong to a Job, and the drain goes on when they end" }],
  ["postgresql.cnpg.io/Cluster", { budgets: cloudNativePg }],
  ["ceph.rook.io/CephCluster", { budgets: rookCluster }],
  ["ceph.rook.io/CephFilesystem", PLAIN],
  ["ceph.rook.io/CephObjectStore", PLAIN],
  // Before 1.5 a budget kept the pod until its machine had left. `OperatedPods` models that wait.
  [
    "kubevirt.io/VirtualMachineInstance",
    { budgets: (own) => own.map((each) => retired(each, "KubeVirt waits only for the migration")) },
  ],
  ["kubevirt.io/KubeVirt", PLAIN],
  [
    // pkg/controller/elasticsearch/pdb
    "elasticsearch.k8s.elastic.co/Elasticsearch",
    {
      budgets: doubting(
        "ECK allows an eviction only when Elasticsearch is green, and has several master, data and ingest nodes",
        ({ allowed }) => allowed === 0,
      ),
    },
  ],
]);

function operatorOf({ group, kind }: Controller): Operator {
  const doubt = `the operator of ${kind} may lift it during a drain`;
  const known = OPERATORS.get(group === undefined ? kind : `${group}/${kind}`);
  return known ?? { budgets: doubting(doubt), doubt };
}

/** Returns the budgets as their operators, and those of their pods, make them act. */
export function operatedBudgets(
  drafts: readonly BudgetDraft[],
  pods: readonly DraftedPod[],
): BudgetDraft[] {
  const namespaceOf = ({ spec }: DraftedPod): string => spec.namespace;
  const live = pods.filter(({ phase }) => phase !== "Ended");
  const byNamespace = groupBy(live, namespaceOf);
  const operated = groupBy(
    live.filter(({ owner }) => owner !== null && operatorOf(owner).doubt !== undefined),
    namespaceOf,
  );
  const covered = (among: typeof operated, { namespace, selector }: Budget): DraftedPod[] =>
    (among.get(namespace) ?? []).filter(({ spec }) => selects(selector, spec.labels));
  const owned = new Map<string, Covering[]>();
  const others = drafts.flatMap((draft): BudgetDraft[] => {
    const { budget, owner } = draft;
    if (!owner || (owner.group === undefined && OPERATORS.has(owner.kind))) {
      const [pod] = covered(operated, budget);
      const doubt = pod?.owner ? operatorOf(pod.owner).doubt : undefined;
      return [{ ...draft, budget: { ...budget, doubt: doubt ?? null } }];
    }
    const key = `${owner.kind} ${owner.name}`;
    const covering = {
      ...draft,
      budget: { ...budget, operator: { rule: null } },
      pods: covered(byNamespace, budget),
    };
    if (owned.get(key)?.push(covering) === undefined) owned.set(key, [covering]);
    return [];
  });
  const rewritten = [...owned.values()].flatMap((own) => {
    const { budget, owner } = own[0] as Covering;
    const inNamespace = byNamespace.get(budget.namespace) ?? [];
    return operatorOf(owner as Controller).budgets?.(own, inNamespace) ?? own;
  });
  return [...others, ...rewritten];
}
