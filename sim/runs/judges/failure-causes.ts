/** Why requests failed in a rehearsed rollout. A new cause is a class, and a row in `failureCauses`. */
import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { factFields } from "../../../core/view/index.js";
import type { FailedRequest, FailureCause } from "./failed-requests.js";

/** For one run. The first cause that explains a request is taken, so the most specific comes first. */
export function failureCauses(): FailureCause[] {
  return [new InjectedFaults()];
}

/** Keeps the requests that a fault may have failed apart from those of the rollout alone. */
class InjectedFaults implements FailureCause {
  readonly #faults = new Map<unknown, { kind: string; from: Micros; until: Micros }>();

  record({ kind, at, data }: LogRecord): void {
    if (kind !== "fault.begin" && kind !== "fault.end") return;
    const { id, fault } = factFields("fault.begin", data);
    const begun = this.#faults.get(id);
    if (begun !== undefined) begun.until = at;
    else this.#faults.set(id, { kind: String(fault.kind), from: at, until: Infinity });
  }

  causeOf({ at }: FailedRequest): string | null {
    const fault = [...this.#faults.values()].find(({ from, until }) => from <= at && at <= until);
    return fault === undefined
      ? null
      : `the fault ${fault.kind} or the rollout disturbed the service`;
  }
}
