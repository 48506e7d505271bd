import { fieldsOf, textOf } from "../../core/view/index.js";

interface Kept {
  readonly host: string;
  readonly kind: string;
  readonly data: unknown;
}

/** Facts about the state of one host, each with the field that names its subject. The last one counts. */
const OF_HOST: Readonly<Record<string, string>> = {
  "host.up": "",
  "host.down": "",
  "etcd.started": "",
  "etcd.stopped": "",
  "etcd.role": "",
  "systemd.unit": "unit",
  "locksmith.state": "",
  "fleet.registered": "",
  "fleet.unit-state": "unit",
};

/** The same for the cluster, whichever host has recorded them. */
const OF_CLUSTER: Readonly<Record<string, string>> = {
  "etcd.member-added": "member",
  "fleet.engine-leader": "",
  "fleet.scheduled": "unit",
  "cluster.quorum": "cluster",
};

/** Keeps those facts of a warm-up that still hold at its end. A log begins with them, so that its readers know the state. */
export class Opening {
  readonly #kept = new Map<string, Kept>();

  /** The facts, in the order in which they happened. */
  get facts(): readonly Kept[] {
    return [...this.#kept.values()];
  }

  add(host: string, kind: string, data: unknown): void {
    const subject = OF_HOST[kind] ?? OF_CLUSTER[kind];
    if (subject === undefined) return;
    if (kind === "host.down") this.#drop(host, (old) => old in OF_HOST && old !== "etcd.started");
    if (kind === "etcd.started") this.#drop(host, (old) => old === "etcd.stopped");
    if (kind === "host.up") this.#drop(host, (old) => old === "host.down");
    const fields = fieldsOf(data);
    const key = `${kind in OF_HOST ? host : ""} ${kind} ${textOf(fields, subject)}`;
    this.#kept.delete(key);
    const isUsual = fields.is === "held" || fields.active === "inactive";
    // How the warm-up has stopped a host is no part of the run.
    const told = kind === "host.down" ? { reason: "power-off" } : data;
    if (!isUsual) this.#kept.set(key, { host, kind, data: told });
  }

  #drop(host: string, isOver: (kind: string) => boolean): void {
    for (const [key, kept] of this.#kept) {
      if (kept.host === host && isOver(kept.kind)) this.#kept.delete(key);
    }
  }
}
