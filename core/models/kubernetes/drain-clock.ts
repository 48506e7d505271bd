import { type Micros, SECOND } from "../../kernel/index.js";
import type { ControlPlane, PodEvent } from "./control-plane.js";
import { workloadOf } from "./harms.js";
import type { DrainTime } from "./node-drain.js";
import type { Pod } from "./objects.js";

/** Drops the microseconds that stand for unknown times. */
export const wholeSeconds = (time: Micros): Micros => Math.floor(time / SECOND) * SECOND;

/** Follows the events of a drain that begins now, to say how long it took and why. */
export class DrainClock {
  readonly #plane: ControlPlane;
  readonly #start: Micros;
  readonly #events: { readonly event: PodEvent; readonly id: number; readonly at: Micros }[] = [];

  constructor(plane: ControlPlane) {
    this.#plane = plane;
    this.#start = plane.now;
  }

  record(event: PodEvent, id: number): void {
    this.#events.push({ event, id, at: wholeSeconds(this.#plane.now - this.#start) });
  }

  /** Until the last of these pods was gone; null if that took no time. */
  timeOf(pods: readonly number[]): DrainTime | null {
    const { behaviour, cluster } = this.#plane;
    const last = this.#events.findLast(({ event, id }) => event === "gone" && pods.includes(id));
    if (last === undefined || last.at === 0) return null;
    const pod = cluster.pod(last.id);
    const sleep = wholeSeconds(behaviour.stopTime(pod));
    const start = this.#awaitedStart(pod, last.at - sleep);
    return {
      least: last.at,
      ...(start !== undefined && { start }),
      ...(sleep > 0 && { stop: { workload: workloadOf(cluster, pod), time: sleep } }),
    };
  }

  /** The start whose end has let a pod be evicted. A budget may also cover other workloads than the pod's own. */
  #awaitedStart(pod: Pod, evictedAt: Micros): DrainTime["start"] {
    const { behaviour, cluster } = this.#plane;
    const ready = this.#events
      .filter(({ event, at }) => event === "ready" && at === evictedAt)
      .map(({ id }) => cluster.pod(id));
    const awaited = ready.find(({ owner }) => owner === pod.owner) ?? ready[0];
    if (awaited === undefined) return undefined;
    const delay = awaited.spec.startDelay ?? 0;
    const time = Math.max(delay, wholeSeconds(behaviour.startTime(awaited)));
    if (time === 0) return undefined;
    return {
      workload: workloadOf(cluster, awaited),
      time,
      source: time > delay ? "status" : "probes",
    };
  }
}
