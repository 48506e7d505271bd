import { createGenerator, type Micros, SECOND } from "../../../../kernel/index.js";
import {
  Cluster,
  ControlPlane,
  PLAIN_SPEC,
  type Pod,
  pendingPod,
  selectorOf,
} from "../../../../models/kubernetes/index.js";
import {
  answerFromModel,
  type DrainPolicy,
  type NodeReply,
  type NodeRequest,
  type Resident,
  unansweredNode,
} from "../../../rollout/index.js";
import { withResidents } from "../../../rollout/testing/residents.js";
import { lookForSlot, type Question, type ServerState, slotRequestOf } from "../../index.js";

const POLICY: DrainPolicy = {
  timeout: null,
  afterTimeout: "retry",
  force: false,
  deleteEmptyDirData: false,
};

const REPLICAS_MAX = 6;
const LABELS = { app: "web" };
const SPEC = { ...PLAIN_SPEC, labels: LABELS };

function running(name: string, node: number, owner: number | null): Pod {
  return { ...pendingPod(name, SPEC, owner), node, phase: "Running", isReady: true };
}

interface Layout {
  /** So many of the first nodes run etcd. */
  readonly members?: number;
  /** The node of each replica of `api`, a second workload. If there are any, no budget slows the drains. */
  readonly replicas?: readonly number[];
  readonly startTime?: Micros;
}

const MEMBER = { "node-role.kubernetes.io/control-plane": "" };

/** The model of Kubernetes around a service. Its budget can spare one pod while an extra one runs, on a node that is no host. */
export class Nodes {
  readonly plane: ControlPlane;
  /** "" while the API answers. */
  error = "";
  readonly residents = new Map<string, readonly Resident[]>();
  readonly #boots = new Map<string, string>();
  #extra: number | null = null;

  constructor(
    readonly names: readonly string[],
    { members = 0, replicas = [], startTime = 10 * SECOND }: Layout = {},
  ) {
    const api = replicas.map((node, i) => ({ ...running(`api-${i}`, node, 1), spec: PLAIN_SPEC }));
    const pods = names.slice(0, REPLICAS_MAX).map((_, node) => running(`web-${node}`, node, 0));
    const node = { taints: [], allocatable: { pods: 20 }, isCordoned: false, isReady: true };
    const scale = { name: "web", replicas: pods.length };
    const cluster = new Cluster(
      {
        nodes: [...names, "extra"].map((name, id) => ({
          ...node,
          name,
          labels: id < members ? MEMBER : {},
        })),
        pods: [...pods, ...api],
        owners: [
          { kind: "ReplicaSet", name: "web", scale, isOrdered: false },
          { kind: "ReplicaSet", name: "api", scale: null, isOrdered: false },
        ],
        budgets: [
          {
            name: "web",
            namespace: SPEC.namespace,
            selector: selectorOf(LABELS),
            limit: {
              kind: "minAvailable",
              value: api.length > 0 ? 0 : pods.length,
              isPercent: false,
            },
            alwaysEvictsUnready: false,
            expectedPods: null,
            doubt: null,
          },
        ],
        namespaces: [],
      },
      [SPEC],
    );
    const takes = (): Micros => 10 * SECOND;
    this.plane = new ControlPlane(cluster, {
      choice: "emptiest",
      random: createGenerator(1, "scheduler"),
      startTime: ({ spec }) => (spec === SPEC ? takes() : startTime),
      stopTime: takes,
    });
    this.setBlocking(false);
  }

  get cordoned(): string[] {
    return this.names.filter((_, node) => this.plane.cluster.node(node).isCordoned);
  }

  hasPods(name: string): boolean {
    return this.plane.cluster.podsOn(this.names.indexOf(name)).length > 0;
  }

  /** Whether the budget allows no eviction. */
  setBlocking(isBlocking: boolean): void {
    if (!isBlocking) this.#extra ??= this.plane.create(running("extra", this.names.length, null));
    else if (this.#extra !== null) {
      this.plane.remove(this.#extra);
      this.#extra = null;
    }
  }

  /** What Kubernetes has learnt of a kubelet. */
  report(name: string, isReady: boolean, bootId: string): void {
    this.plane.setReady(this.names.indexOf(name), isReady);
    this.#boots.set(name, bootId);
  }

  perform(name: string, request: NodeRequest): NodeReply {
    const effect = { kind: "node", host: name, machineId: name, bootId: "", request } as const;
    const kubelet = { node: this.names.indexOf(name), bootId: this.#boots.get(name) ?? "first" };
    return this.error !== "" || kubelet.node < 0
      ? unansweredNode(effect, this.error)
      : withResidents(
          request,
          answerFromModel(this.plane, kubelet, effect, POLICY),
          this.residents.get(name),
        );
  }

  /** Adds the look that a request needs, as the service's route does. */
  withLook(state: ServerState, name: string, question: Question<"fleet-lock">): typeof question {
    const received = slotRequestOf(state, question.request);
    const look = received.valid ? lookForSlot(state, received.request, question) : null;
    const reply = look && this.perform(name, look);
    const away = look?.forecast?.away ?? [];
    return {
      ...question,
      node: reply?.kind === "node-looked" ? { sight: reply.sight, away } : null,
    };
  }
}
