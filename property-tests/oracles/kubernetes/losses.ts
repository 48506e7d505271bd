import * as fc from "fast-check";
import { readInventory } from "../../../adapters/inventory/index.js";
import type { WorkloadLoss } from "../../../core/models/kubernetes/index.js";
import { Cluster, lossesOf } from "../../../core/operate/capacity/index.js";
import { type Item, isLive, isReady } from "./api.js";
import type { KubernetesLab } from "./lab.js";
import { type Count, Difference } from "./questions.js";
import { atRest, type State } from "./rest.js";
import { clear, inventoryOf } from "./rollouts.js";
import { HOSTNAME, ZONE } from "./rules.js";
import { CROWDED, NAMESPACE, OWNER, objectsOf, workloadName } from "./workloads.js";

const one = fc.constantFrom;

const UNREACHABLE = "node.kubernetes.io/unreachable";

/** What can keep a pod on a node, as a part of its spec. */
const TIES = {
  none: () => ({}),
  tolerates: () => ({
    tolerations: [{ key: UNREACHABLE, operator: "Exists", effect: "NoExecute" }],
  }),
  named: (node) => ({ nodeName: node }),
  selected: (node) => ({ nodeSelector: { [HOSTNAME]: node } }),
} as const satisfies Record<string, (node: string) => object>;

/** A cluster whose first node or zone dies. Replicas are few, so that workloads often lose all of them. */
export const failingClusters = fc.record({
  cpus: fc.array(one("2", "3", "4"), { minLength: 3, maxLength: 5 }),
  zones: one(2, 3),
  hasDaemon: fc.boolean(),
  domain: one("host", "zone"),
  workloads: fc.array(
    fc.record({
      ...CROWDED,
      replicas: one(1, 1, 1, 2, 3),
      cpu: one<string[]>("100m", "250m", "500m", "1300m"),
      budget: fc.constant(undefined),
      hasSecondBudget: fc.constant(undefined),
      tie: one(
        "none",
        "none",
        "none",
        "none",
        "none",
        "tolerates",
        "tolerates",
        "named",
        "selected",
      ),
    }),
    { minLength: 6, maxLength: 10 },
  ),
});

type FailingCluster = typeof failingClusters extends fc.Arbitrary<infer Value> ? Value : never;

/** Lets a node or a zone die, and compares which workloads stay down, and which are down for a time. @throws Difference */
export async function compareLoss(
  lab: KubernetesLab,
  cluster: FailingCluster,
  id: string,
  count: Count,
): Promise<void> {
  const { domain, workloads } = cluster;
  const ties = workloads.map(({ tie }) => TIES[tie](`${id}-n1`));
  const objects = objectsOf(cluster, id, ties);
  for (const object of objects) await lab.api.create(object);
  const start = await atRest(lab, objects);
  const items = await inventoryOf(lab);
  const domainOf = (node: Item): string =>
    node.metadata.labels?.[domain === "host" ? HOSTNAME : ZONE] ?? "";
  const lost = domainOf(start.nodes[0] as Item);
  const dead = start.nodes.filter((node) => domainOf(node) === lost);
  await kill(lab, dead, start);
  const end = await atRest(lab, objects);
  await clear(lab);
  const predicted = predictLoss(items, domain, lost);
  workloads.forEach(({ kind }, i) => {
    const owner = workloadName(id, i);
    const readyIn = ({ pods }: State): Item[] =>
      pods.filter((pod) => pod.metadata.labels?.[OWNER] === owner && isReady(pod));
    const before = readyIn(start);
    const wasDown = before.length > 0 && before.every((pod) => isOn(dead, pod));
    const outage = readyIn(end).length === 0 ? "stays-down" : "down-for-a-time";
    const real = wasDown ? outage : "no outage";
    const said = predicted.find(({ name }) => name === `${kind} ${NAMESPACE}/${owner}`);
    const own = said === undefined || said.fate === "runs-short" ? "no outage" : said.fate;
    if (own === "may-stay-down" && wasDown) count(`lost ${domain}`, `${own}, and ${real}`);
    else if (own === real)
      count(`lost ${domain}`, own === "stays-down" ? `${own}, ${said?.cause}` : own);
    else
      throw new Difference(`What happens to ${owner} without ${lost}?`, real, said ?? own, items);
  });
}

function predictLoss(
  items: readonly Item[],
  domain: FailingCluster["domain"],
  lost: string,
): readonly WorkloadLoss[] {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  const inventory = readInventory(list, { file: "objects" });
  if (!inventory.ok) throw new Error(JSON.stringify(inventory));
  const { losses } = lossesOf(new Cluster(inventory.value, "best-fit", 1), domain);
  return losses.find(({ name }) => name === lost)?.workloads ?? [];
}

const isOn = (nodes: readonly Item[], { spec }: Item): boolean =>
  nodes.some(({ metadata }) => metadata.name === spec?.nodeName);

/**
 * The lab has no heartbeats that could stop, so it writes the conditions that follow from that. The real controllers then taint the
 * nodes and delete the pods, whose tolerations of minutes are cut to seconds.
 */
async function kill(lab: KubernetesLab, nodes: readonly Item[], { pods }: State): Promise<void> {
  const { api } = lab;
  const setReady = (object: Item, status: string): Promise<Item> =>
    api.patch(object, { status: { conditions: [{ type: "Ready", status }] } }, "/status");
  for (const { metadata } of nodes) lab.deadNodes.add(metadata.name);
  const expiring: Item[] = [];
  for (const pod of pods.filter((each) => isOn(nodes, each))) {
    const tolerations = (pod.spec?.tolerations ?? []) as {
      key: string;
      tolerationSeconds?: number;
    }[];
    const timed = tolerations.find((each) => each.key === UNREACHABLE && each.tolerationSeconds);
    await setReady(pod, "False");
    if (timed === undefined) continue;
    const cut = tolerations.map((each) =>
      each === timed ? { ...each, tolerationSeconds: 2 } : each,
    );
    expiring.push(await api.patch(pod, { spec: { tolerations: cut } }));
  }
  await Promise.all(nodes.map((node) => setReady(node, "Unknown")));
  const areDeleted = async (): Promise<boolean> =>
    !(await Promise.all(expiring.map((pod) => api.get(pod)))).some(isLive);
  await lab.until("the deletion of the dead nodes' pods", areDeleted, 300);
}
