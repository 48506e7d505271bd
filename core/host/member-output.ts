import type { Out, Sink } from "../kernel/index.js";
import type { EtcdEffect, EtcdFact } from "../models/etcd/index.js";

/**
 * Collects the output of one step of an etcd member. Most steps have one effect, which needs no list. Writes that
 * nothing waits for are dropped, because no world acts on them.
 */
export class MemberOutput implements Out<EtcdFact, EtcdEffect>, Sink<EtcdEffect> {
  readonly facts: EtcdFact[] = [];
  first: EtcdEffect | null = null;
  rest: EtcdEffect[] | null = null;
  #isForHost = false;

  get effects(): Sink<EtcdEffect> {
    return this;
  }

  /** Whether the step only sends messages and syncs the disk, so that no other machine of the host is involved. */
  get isPlain(): boolean {
    return !this.#isForHost && this.facts.length === 0;
  }

  push(effect: EtcdEffect): void {
    const { kind } = effect;
    if (kind === "disk-write") return;
    if (kind !== "send" && kind !== "fsync") this.#isForHost = true;
    if (this.first === null) this.first = effect;
    else if (this.rest === null) this.rest = [effect];
    else this.rest.push(effect);
  }
}
