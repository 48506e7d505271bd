import type { LogRecord } from "../../../core/kernel/index.js";
import { factFields } from "../../../core/view/index.js";

/** Follows the hosts of one run whose servers may crash or stay down. */
export class Excuses {
  /** The members that the operator has removed, and not added again. */
  readonly removed: Set<string> = new Set();
  /** Those of which a fault has damaged a file. */
  readonly damaged: Set<string> = new Set();

  record({ kind, host, data }: LogRecord): void {
    if (kind === "program.file-damaged") this.damaged.add(host);
    if (kind !== "program.member") return;
    const fields = factFields(kind, data);
    if (fields.isRemoved) this.removed.add(fields.server);
    else this.removed.delete(fields.server);
  }

  has(host: string): boolean {
    return this.removed.has(host) || this.damaged.has(host);
  }
}
