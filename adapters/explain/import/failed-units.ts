import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { textOf } from "../../../core/view/index.js";
import type { Collected } from "./containers/index.js";
import type { Said } from "./program.js";

/** The processes that clean up after a unit have written their last by then. */
const CLEANUP_MAX = 10 * SECOND;

/**
 * The units of one host whose last word from systemd is a failure. A log may lack the next start, or have it only by a description.
 * So a later process of the unit contradicts that it is still down.
 */
export class FailedUnits {
  /** By the tag that the unit's name suggests. */
  readonly #units = new Map<string, { readonly unit: string; readonly at: Micros }>();

  note({ kind, data }: Said, at: Micros): void {
    const unit = kind === "systemd.unit" ? textOf(data, "unit") : "";
    if (!unit.endsWith(".service") || data.isOfStatus === true) return;
    const tag = unit.slice(0, -".service".length);
    if (data.active === "failed") this.#units.set(tag, { unit, at });
    else this.#units.delete(tag);
  }

  /** The fact that a unit runs again, if this line is the first to show it. */
  revivedBy(message: Collected, at: Micros): Said | null {
    const failed = this.#units.size === 0 ? undefined : this.#units.get(message.program);
    if (failed === undefined || at - failed.at <= CLEANUP_MAX) return null;
    const { unit } = failed;
    if (message.unit !== "" && message.unit !== unit) return null;
    const data = { unit, active: "active", sub: "running", result: "success", isInferred: true };
    return { kind: "systemd.unit", data };
  }
}
