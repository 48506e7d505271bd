import type { NodeEffect, RolloutStimulus } from "../events.js";

interface FakeNode {
  isCordoned: boolean;
  bootId: string;
  pods: string[];
}

/** A scripted API of Kubernetes. Each node has the name of its host, and at first the pod `web/HOST`. */
export class FakeNodes {
  /** "" while the API answers. */
  error = "";
  /** Pods that their budget keeps, and pods that the policy keeps. */
  readonly kept = new Set<string>();
  readonly barred = new Set<string>();
  /** Hosts that are no nodes. */
  readonly others = new Set<string>();
  /** Every change, as `h1 cordon`. */
  readonly writes: string[] = [];
  /** Hosts that rebooted while their node had a pod, or could get one. */
  readonly undrained: string[] = [];
  readonly #nodes = new Map<string, FakeNode>();

  node(name: string): FakeNode {
    const node = this.#nodes.get(name) ?? {
      isCordoned: false,
      bootId: "boot-0",
      pods: [`web/${name}`],
    };
    this.#nodes.set(name, node);
    return node;
  }

  get cordoned(): string[] {
    return [...this.#nodes].flatMap(([name, { isCordoned }]) => (isCordoned ? name : []));
  }

  rebooted(name: string): void {
    const { isCordoned, pods } = this.node(name);
    if (!isCordoned || pods.length > 0) this.undrained.push(name);
  }

  /** The kubelet of a new boot is ready. Until then the API shows that of the last boot as ready. */
  report(name: string, bootId: string): void {
    this.node(name).bootId = bootId;
  }

  perform({ host, request }: NodeEffect): RolloutStimulus {
    const { error } = this;
    const node = this.node(host);
    if (request.kind === "look") {
      const { isCordoned, bootId } = node;
      const pods = (request.withPods ? node.pods : []).map((name) => ({
        name,
        uid: name,
        isTerminating: false,
        obstacle: this.barred.has(name) ? `${name} has no controller` : "",
      }));
      const sight =
        error !== "" || this.others.has(host)
          ? { node: null, error, pods: [] }
          : {
              node: { name: host, machineId: host, isReady: true, isCordoned, bootId },
              error,
              pods,
            };
      return { kind: "node-looked", host, sight };
    }
    const reply = { kind: "node-changed", host, node: host, request: request.kind, error } as const;
    if (error !== "") return { ...reply, evicted: [], refusals: [] };
    this.writes.push(`${host} ${request.kind}`);
    if (request.kind !== "evict") node.isCordoned = request.kind === "cordon";
    const asked = request.kind === "evict" ? request.pods.map(({ name }) => name) : [];
    const evicted = asked.filter((name) => !this.kept.has(name));
    node.pods = node.pods.filter((name) => !evicted.includes(name));
    const refusals = asked.flatMap((name) =>
      this.kept.has(name) ? `${name} is kept by budget b` : [],
    );
    return { ...reply, evicted, refusals };
  }
}
