import type { LogRecord } from "../../../core/kernel/index.js";
import { factFields } from "../../../core/view/index.js";

interface SocketUse {
  readonly host: string;
  readonly address: string;
}

/** Finds a server that dials a Unix socket of another host. That works on a developer's machine, where all lines share one. */
export class ForeignSockets {
  readonly #bound: SocketUse[] = [];
  readonly #missed: SocketUse[] = [];

  record({ kind, host, data }: LogRecord): void {
    if (kind !== "program.socket") return;
    const fields = factFields(kind, data);
    const uses = fields.use === "bound" ? this.#bound : this.#missed;
    uses.push({ host, address: fields.address });
  }

  /** Two sentences about the first such server; undefined if there is none. */
  get problem(): string | undefined {
    for (const { host, address } of this.#missed) {
      const binders = this.#bound
        .filter((each) => each.address === address)
        .map(({ host }) => host);
      // A server may dial a socket of its own host too early.
      if (binders.length === 0 || binders.includes(host)) continue;
      return `${host} dials the Unix socket ${address}, which is bound only on ${binders.join(" and ")}. A Unix socket reaches no other host, so use TCP, or start both programs in one Procfile entry.`;
    }
    return undefined;
  }
}
