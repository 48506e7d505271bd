import type { Micros } from "../../../../kernel/index.js";
import type { Check } from "../check.js";

/** Notes since when nothing disturbs any etcd member: no fault, partition, restart, election or transfer of the lead. */
export class Calm {
  #faults = 0;
  #cuts = 0;
  #since: Micros = 0;
  #faultlessSince: Micros = 0;

  /** The facts that it needs. A check adds them to its own. */
  readonly on: Pick<
    Check["on"],
    | "fault.begin"
    | "fault.end"
    | "operator.action"
    | "host.down"
    | "etcd.started"
    | "etcd.stopped"
    | "etcd.role"
    | "raft.transfer-started"
  > = {
    "fault.begin": (_fact, { at }) => {
      this.#faults++;
      this.#change(at);
    },
    "fault.end": (_fact, { at }) => {
      this.#faults--;
      this.#change(at);
    },
    "operator.action": (action, { at }) => this.perform(action.do, at),
    "host.down": (_fact, { at }) => this.disturb(at),
    "etcd.started": (_fact, { at }) => this.disturb(at),
    "etcd.stopped": (_fact, { at }) => this.disturb(at),
    "etcd.role": (_fact, { at }) => this.disturb(at),
    "raft.transfer-started": (_fact, { at }) => this.disturb(at),
  };

  /** Notes an action of an operator. Only partitions disturb members without a fact of theirs. */
  perform(action: string, at: Micros): void {
    if (action !== "partition" && action !== "heal") return;
    this.#cuts = action === "heal" ? 0 : this.#cuts + 1;
    this.#change(at);
  }

  #change(at: Micros): void {
    this.#since = at;
    this.#faultlessSince = at;
  }

  disturb(at: Micros): void {
    this.#since = at;
  }

  /** How long it has been calm. */
  lasts(at: Micros): Micros {
    return this.#faults + this.#cuts > 0 ? 0 : at - this.#since;
  }

  /** How long there has been no fault and no partition. Elections and restarts don't count. */
  lacksFaults(at: Micros): Micros {
    return this.#faults + this.#cuts > 0 ? 0 : at - this.#faultlessSince;
  }
}
