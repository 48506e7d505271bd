import type { HostFact } from "../../core/host/index.js";
import { createGenerator, type NodeIndex } from "../../core/kernel/index.js";
import {
  type Drivers,
  Kubernetes,
  NodeOperator,
  RealApi,
  RebootGates,
  Rehearser,
} from "../actors/index.js";
import { EtcdView } from "../verdict/index.js";
import type { World } from "../world/index.js";
import type { EtcdHosts } from "./etcd-hosts.js";
import type { RunMonitor } from "./monitor.js";

/**
 * The controllers of reboots that run on no simulated host. Each is null unless the scenario has it. Their order is fixed, because
 * events of one moment run in the order in which they were scheduled, and stored logs must repeat.
 */
export class Controllers {
  readonly kubernetes: Kubernetes | null;
  readonly rehearser: Rehearser | null;
  readonly #gates: RebootGates | null;
  readonly #nodeOperator: NodeOperator | null;

  constructor(
    world: World,
    seed: number,
    etcdNodes: EtcdHosts["nodes"],
    monitor: RunMonitor,
    drivers: Drivers,
  ) {
    const { hosts, update, kubernetes, rehearsal, pods } = world.scenario;
    this.#gates = hosts.some(({ gate }) => gate !== undefined)
      ? new RebootGates(world, drivers.hosts.programs)
      : null;
    this.#nodeOperator =
      update?.operator === undefined
        ? null
        : new NodeOperator(world, update.operator, createGenerator(seed, "drain"));
    const etcd = new EtcdView(world.hosts, world.network, etcdNodes);
    // In stored runs with `specs`, the model stood for the controllers of the real API.
    if (pods?.api && pods.api.specs === undefined) drivers.realApi = new RealApi(world);
    this.kubernetes =
      kubernetes === undefined || drivers.realApi !== null
        ? null
        : new Kubernetes(world, kubernetes, {
            random: createGenerator(seed, "kubernetes"),
            apiServers: () => etcd.withQuorum(),
            reportViolations: () => monitor.reportViolations(),
          });
    this.rehearser =
      rehearsal === undefined ? null : new Rehearser(world, rehearsal, drivers, seed);
  }

  observe(node: NodeIndex, fact: HostFact): void {
    this.#gates?.observe(node, fact);
    this.#nodeOperator?.observe(node, fact);
    this.kubernetes?.observe(fact);
    this.rehearser?.observe(node, fact);
  }
}
