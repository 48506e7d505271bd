import {
  beginDrain,
  Cluster,
  type DrainOptions,
  type Owner,
  ownerOf,
  type Pod,
  replacingOf,
  type Snapshot,
} from "../../../core/models/kubernetes/index.js";
import { type Kubectl, KubectlFailure } from "../../clients/kubernetes/index.js";
import { submissionOf } from "../../inventory/index.js";
import { ADMITTED, type Answer, creationAnswer, evictionAnswer, failure } from "./answers.js";

/** What the server says about the eviction or the replacement of one pod. */
export interface DryRun extends Answer {
  readonly of: "eviction" | "replacement";
  /** `namespace/name` */
  readonly pod: string;
  readonly node: string;
}

/** By kind, the API group and the resource of the owners that have a template. */
const OWNERS: ReadonlyMap<string, readonly [group: string, resource: string]> = new Map([
  ["ReplicaSet", ["apis/apps/v1", "replicasets"]],
  ["StatefulSet", ["apis/apps/v1", "statefulsets"]],
  ["Job", ["apis/batch/v1", "jobs"]],
  ["ReplicationController", ["api/v1", "replicationcontrollers"]],
]);

const AT_ONCE = 8;

/** Tries the eviction of each pod of these nodes, and the creation of one replacement for each owner. */
export async function dryRuns(
  kubectl: Kubectl,
  snapshot: Snapshot,
  nodes: readonly number[],
  options: DrainOptions,
  progress?: (done: number, total: number) => void,
): Promise<DryRun[]> {
  const cluster = new Cluster(snapshot);
  const server = new Server(kubectl);
  const withAllFlags: DrainOptions = {
    ...options,
    force: true,
    deleteEmptyDirData: true,
    daemonSets: "ignored",
  };
  const questions: (() => Promise<DryRun>)[] = [];
  for (const node of nodes) {
    for (const id of beginDrain(cluster, node, withAllFlags).waiting) {
      const pod = cluster.pod(id);
      const place = { pod: pod.name, node: cluster.node(node).name };
      if (!options.disableEviction && !pod.isTerminating) {
        questions.push(async () => ({ of: "eviction", ...place, ...(await server.evict(pod)) }));
      }
      const [owner, when] = [ownerOf(cluster, pod), replacingOf(cluster, pod)];
      if (owner === null || when === "never" || (when === "at-once" && pod.isTerminating)) continue;
      questions.push(async () => {
        const answer = await server.replace(pod, owner);
        return { of: "replacement", ...place, ...answer };
      });
    }
  }
  const runs: DryRun[] = [];
  const queue = questions.entries();
  let done = 0;
  const work = async (): Promise<void> => {
    for (const [i, ask] of queue) {
      runs[i] = await ask();
      progress?.(++done, questions.length);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return runs;
}

const noTemplate = ({ kind, name }: Owner): Answer => ({
  outcome: "no-template",
  message: `the template that ${kind} ${name} would use isn't known`,
});

function partsOf(fullName: string): readonly [namespace: string, name: string] {
  const [namespace = "", name = ""] = fullName.split("/");
  return [namespace, name];
}

/** Other errors are thrown again. */
function complaintOf(error: unknown): KubectlFailure {
  if (error instanceof KubectlFailure) return error;
  if (error instanceof SyntaxError) return new KubectlFailure("the reply is no JSON");
  throw error;
}

class Server {
  readonly #kubectl: Kubectl;
  /** Inventories keep no templates, because these may hold secrets. So each owner is read again. */
  readonly #objects = new Map<Owner, Promise<string>>();
  readonly #creations = new Map<Owner, Promise<KubectlFailure | null>>();

  constructor(kubectl: Kubectl) {
    this.#kubectl = kubectl;
  }

  async evict(pod: Pod): Promise<Answer> {
    const [namespace, name] = partsOf(pod.name);
    const complaint = await this.#dryRun(namespace, `pods/${encodeURIComponent(name)}/eviction`, {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name, namespace },
      // Some webhooks look here, because kubectl drain marks its own dry runs only here.
      deleteOptions: { dryRun: ["All"] },
    });
    return complaint === null ? ADMITTED : evictionAnswer(complaint);
  }

  async replace(pod: Pod, owner: Owner): Promise<Answer> {
    const [group, resource] = OWNERS.get(owner.kind) ?? [];
    if (group === undefined) return noTemplate(owner);
    const [namespace, name] = partsOf(pod.name);
    const [scope, ownerName] = partsOf(owner.name).map(encodeURIComponent);
    const path = `/${group}/namespaces/${scope}/${resource}/${ownerName}`;
    const read = this.#objects.getOrInsertComputed(owner, () => this.#kubectl.send("GET", path));
    let object: unknown;
    try {
      object = JSON.parse(await read);
    } catch (error) {
      // Operators have kinds with the same names in other groups.
      const isMissing = error instanceof KubectlFailure && error.status?.code === 404;
      return isMissing ? noTemplate(owner) : failure(complaintOf(error));
    }
    const submission = submissionOf(object, name, pod.spec.labels);
    if (submission === null) return noTemplate(owner);
    const creation = this.#creations.getOrInsertComputed(owner, () =>
      this.#dryRun(namespace, "pods", submission),
    );
    const complaint = await creation;
    return complaint === null ? ADMITTED : creationAnswer(complaint, pod.requests);
  }

  /** The only request that isn't a read. Returns null if it succeeds. */
  #dryRun(namespace: string, resource: string, body: object): Promise<KubectlFailure | null> {
    const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/${resource}?dryRun=All`;
    return this.#kubectl.send("POST", path, body).then(() => null, complaintOf);
  }
}
