import type { NodeIndex } from "../../core/kernel/index.js";
import { dependenciesOf, jobsOf } from "../../sim/scenario/index.js";
import type { Client } from "./client.js";
import type { Lives } from "./lives.js";

/** Finds the servers that replicate, among which the outage of a search then moves. */
export class Peers {
  /** The hosts to which each host has sent data. */
  readonly #receivers = new Map<NodeIndex, Set<NodeIndex>>();

  constructor(
    private readonly client: Client,
    private readonly lives: Lives,
  ) {
    client.process.run.simulation.activity.listen((activity) => {
      if (activity.kind !== "message" || activity.to === activity.node) return;
      const { node, to } = activity;
      this.#receivers.set(node, (this.#receivers.get(node) ?? new Set<NodeIndex>()).add(to));
    });
  }

  /**
   * Two hosts are peers if one sends data to the other, and both serve the client or run the same program. A proxy and its
   * application are not, and neither are two copies that only share a database.
   */
  get hosts(): string[] {
    const { simulation } = this.client.process.run;
    const { scenario } = simulation;
    const others = [
      this.client.workload.host,
      ...dependenciesOf(scenario),
      ...jobsOf(scenario.procfile),
    ];
    const serving = this.client.servers.map(({ host }) => host);
    const areAlike = (one: string, other: string): boolean =>
      (serving.includes(one) && serving.includes(other)) ||
      this.lives.programOf(one) === this.lives.programOf(other);
    const pairs = [...this.#receivers]
      .flatMap(([from, all]) =>
        [...all].map((to) => [simulation.name(from), simulation.name(to)] as const),
      )
      .filter((pair) => !pair.some((host) => others.includes(host)) && areAlike(...pair));
    return [...new Set(pairs.flat())].sort();
  }
}
