/** How a kubelet tells the API that its node lives. After 50 s without it, the real controller marks the node. */
import { bootIdOf } from "../../../../core/host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../../../core/kernel/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import type { ApiClient, Mirror } from "./client.js";
import type { ApiNode } from "./kinds.js";
import { holds, timeOf } from "./objects.js";

const PERIOD: Micros = 10 * SECOND;
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
const CONDITIONS = {
  Ready: "True",
  MemoryPressure: "False",
  DiskPressure: "False",
  PIDPressure: "False",
} as const;

export class Heartbeat {
  readonly #name: string;
  readonly #own: Mirror<ApiNode>;
  /** The requests that wait or are under way. None is added to them while the API is away. */
  readonly #open = new Set<"lease" | "status">();

  constructor(
    private readonly run: ProgramRun,
    private readonly node: NodeIndex,
    private readonly client: ApiClient,
  ) {
    this.#name = run.simulation.name(node);
    this.#own = client.mirror(`/api/v1/nodes?fieldSelector=metadata.name%3D${this.#name}`, () =>
      this.#report(),
    );
  }

  /** Call it after each boot. It ends when the node goes down. */
  start(): void {
    this.#open.clear();
    const beat = (): void => {
      if (this.client.isConnected) this.renew();
      this.run.daemon(this.node).enter(beat, this.run.at + PERIOD);
    };
    beat();
  }

  renew(): void {
    if (this.#open.has("lease")) return;
    this.#open.add("lease");
    const renewTime = timeOf(this.run).replace("Z", ".000000Z");
    const spec = { holderIdentity: this.#name, leaseDurationSeconds: 40, renewTime };
    const body = { metadata: { name: this.#name }, spec };
    this.client.send({
      method: "PATCH",
      path: `${LEASES}/${this.#name}`,
      body,
      onReply: (status) => {
        if (status === 404) this.client.send({ method: "POST", path: LEASES, body });
        this.#open.delete("lease");
        this.#report();
      },
    });
  }

  #report(): void {
    const { run, node } = this;
    const [known, host] = [this.#own.get("", this.#name), run.simulation.hosts[node]];
    if (known === undefined || host === undefined || this.#open.has("status")) return;
    const bootID = bootIdOf(host.config.machineId, host.boots);
    if (holds(known, "Ready") && known.status.nodeInfo?.bootID === bootID) return;
    this.#open.add("status");
    const times = { lastHeartbeatTime: timeOf(run), lastTransitionTime: timeOf(run) };
    const status = {
      conditions: Object.entries(CONDITIONS).map(([type, status]) => ({ type, status, ...times })),
      addresses: [{ type: "InternalIP", address: run.simulation.scenario.hosts[node]?.address }],
      nodeInfo: { bootID },
    };
    this.client.send({
      method: "PATCH",
      path: `/api/v1/nodes/${this.#name}/status`,
      body: { status },
      isStrategic: true,
      onReply: () => void this.#open.delete("status"),
    });
  }
}
