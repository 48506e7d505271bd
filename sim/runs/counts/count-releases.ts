import type { LogRecord } from "../../../core/kernel/index.js";
import { factFields } from "../../../core/view/index.js";
import type { Scenario } from "../../scenario/index.js";
import type { TestedRelease } from "./tested.js";

/** Counts the hosts that boot the releases which a scenario offers. It needs the facts of hosts. */
export class ReleaseCounter {
  /** The hosts that have booted into each offered release from another one. */
  readonly #updated: ReadonlyMap<string, Set<string>>;
  /** The release that each host has booted last. */
  readonly #versions = new Map<string, string>();

  constructor({ timeline, update, hosts }: Scenario) {
    const published = timeline.flatMap(({ action }) =>
      action.kind === "publish" ? action.version : [],
    );
    const initial = (update?.channels ?? [])
      .map(({ version }) => version)
      .filter((version) => version !== "" && hosts.every((host) => host.osVersion !== version));
    this.#updated = new Map([...initial, ...published].map((version) => [version, new Set()]));
  }

  get hasOffers(): boolean {
    return this.#updated.size > 0;
  }

  record({ kind, host, data }: LogRecord): void {
    if (kind !== "host.up") return;
    const { version } = factFields(kind, data);
    const before = this.#versions.get(host) ?? version;
    if (before !== version) this.#updated.get(version)?.add(host);
    this.#versions.set(host, version);
  }

  get counts(): TestedRelease[] {
    return [...this.#updated].map(([version, hosts]) => ({
      version,
      booted: Number(hosts.size > 0),
      hosts: [...hosts].sort(),
    }));
  }
}
