/**
 * Lets the fleetds of all hosts start together. After a pause longer than the TTL no host is present in
 * etcd. If one host registered before the others were connected, its engine would count the others as lost
 * and move all their units to itself.
 */
export class StartGate {
  readonly #awaited: Set<string>;
  readonly #open: Promise<void>;
  #release: () => void = () => {};

  /** @param hosts - names of the hosts to wait for */
  constructor(hosts: readonly string[]) {
    this.#awaited = new Set(hosts);
    this.#open = new Promise((resolve) => {
      this.#release = resolve;
    });
  }

  /** Reports that a host was connected or could not be reached. Resolves once that is known of all hosts. */
  arrive(host: string): Promise<void> {
    this.#awaited.delete(host);
    if (this.#awaited.size === 0) this.#release();
    return this.#open;
  }
}
