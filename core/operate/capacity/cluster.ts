import type { PodSpec } from "../../models/kubernetes/index.js";
import { roomIn } from "./fit.js";
import type { Lack, Outcome, Packing, Unplaced } from "./forecast.js";
import type { Amounts, Inventory } from "./inventory.js";
import { type Kind, Kinds } from "./kinds.js";
import { KubernetesPlaces } from "./kubernetes.js";
import { Placer } from "./placer.js";
import { Space } from "./space.js";
import { countEach } from "./typical.js";

/** What becomes of the pods of lost hosts. */
export interface Move {
  /** Number of pods that need another place. */
  readonly moved: number;
  /** Those that found none. */
  readonly unplaced: readonly number[];
}

/** An inventory with a place for each pod, and what happens to them without some of the hosts. */
export class Cluster {
  readonly inventory: Inventory;
  readonly space: Space;
  /** The kind of each pod. */
  readonly kinds: readonly Kind[];
  /** The pods that can move, by host. */
  readonly podsOn: readonly (readonly number[])[];
  /** Pods without a place. */
  readonly waiting: readonly number[];
  /** Decides instead of the packing, if the inventory has the objects of Kubernetes. */
  readonly kubernetes: KubernetesPlaces | null;
  readonly #placer: Placer;
  readonly #lacks = new Map<Kind, Lack>();

  /** Pods stay where they are. Those without a host are placed in the order of the inventory. `asked` are pods that will be counted. */
  constructor(
    inventory: Inventory,
    packing: Packing,
    seed: number,
    asked: readonly PodSpec[] = [],
  ) {
    this.inventory = inventory;
    const kinds = new Kinds();
    this.kinds = inventory.pods.map((pod) => kinds.of(pod));
    this.space = new Space(inventory);
    const podsOn = inventory.hosts.map((): number[] => []);
    inventory.pods.forEach(({ host, isBound }, pod) => {
      if (host === null) return;
      this.space.place(host, this.kindOf(pod));
      if (!isBound) podsOn[host]?.push(pod);
    });
    this.#placer = Placer.of(this.space, packing, this.kinds, seed);
    const waiting: number[] = [];
    inventory.pods.forEach(({ host, isBound }, pod) => {
      if (host !== null || isBound) return;
      const found = this.#placer.place(this.kindOf(pod));
      (podsOn[found] ?? waiting).push(pod);
    });
    this.podsOn = podsOn;
    this.waiting = waiting;
    const { doubts, kubernetes } = inventory;
    const budgetGap = doubts?.find(({ kind }) => kind === "poddisruptionbudget")?.reason;
    this.kubernetes =
      kubernetes === undefined ? null : new KubernetesPlaces(kubernetes, seed, asked, budgetGap);
  }

  /** What becomes of the pods of some hosts, by name. A packing also says how many more of `size` fit then. */
  outcome(hosts: readonly number[], size?: Amounts): Outcome {
    if (this.kubernetes !== null) return this.kubernetes.outcome(hosts);
    return this.without(hosts, ({ moved, unplaced }) => ({
      moved,
      unplaced: this.describe(unplaced),
      ...(size && { fit: { pods: roomIn(this.space, size) } }),
    }));
  }

  /** How many pods have no place without some hosts. */
  unplacedWithout(hosts: readonly number[]): number {
    if (this.kubernetes !== null) return this.kubernetes.outcome(hosts).unplaced.pods.length;
    return this.without(hosts, ({ unplaced }) => unplaced.length);
  }

  kindOf(pod: number): Kind {
    const kind = this.kinds[pod];
    if (kind === undefined) throw new RangeError(`no pod ${pod}`);
    return kind;
  }

  /** Finds other places for the pods of some hosts. `then` sees the cluster in that state, before all returns to its place. */
  without<T>(hosts: readonly number[], then: (move: Move) => T): T {
    const { space } = this;
    const mark = space.mark;
    for (const host of hosts) space.remove(host);
    const pods = hosts.flatMap((host) => this.podsOn[host] ?? []);
    for (const host of hosts) {
      for (const pod of this.podsOn[host] ?? []) space.leave(host, this.kindOf(pod));
    }
    const full = new Set<Kind>();
    const unplaced = pods.filter((pod) => {
      const kind = this.kindOf(pod);
      // Room only shrinks, so the next pod of this kind has no place either.
      if (full.has(kind)) return true;
      if (this.#placer.place(kind) >= 0) return false;
      full.add(kind);
      return true;
    });
    const result = then({ moved: pods.length, unplaced });
    space.undo(mark);
    return result;
  }

  /** Names pods without a place, and says why they have none. */
  describe(pods: readonly number[]): Unplaced {
    const reasons = new Map<string, { readonly reason: Lack; pods: number }>();
    for (const [kind, count] of countEach(pods.map((pod) => this.kindOf(pod)))) {
      const reason = this.#lackOf(kind);
      const id = JSON.stringify(reason);
      const known = reasons.getOrInsert(id, { reason, pods: 0 });
      known.pods += count;
    }
    return {
      pods: pods.map((pod) => this.inventory.pods[pod]?.name ?? ""),
      reasons: [...reasons.values()].sort((a, b) => b.pods - a.pods),
    };
  }

  #lackOf(kind: Kind): Lack {
    if (!this.space.hosts.some((_, host) => isOption(this.space, host, kind))) {
      const { space } = this;
      const isAnyLeft = space.hosts.some((_, host) => !space.isAway(host));
      return isAnyLeft ? { kind: "rules" } : { kind: "rules", refusal: "no host is left" };
    }
    // What is scarce for a kind hardly depends on the lost hosts, so it is found once.
    const known = this.#lacks.get(kind);
    if (known !== undefined) return known;
    const lack = findLack(this.space, kind);
    if (lack.kind === "resource") this.#lacks.set(kind, lack);
    return lack;
  }
}

/** Whether a host is there and accepts a pod, be there room or not. */
const isOption = (space: Space, host: number, { rules }: Kind): boolean =>
  space.accepting(rules)[host] === 1 && !space.isAway(host);

/** Why a pod has no place, although some hosts accept it. */
function findLack(space: Space, kind: Kind): Lack {
  const hosts = [...space.hosts.keys()].filter((host) => isOption(space, host, kind));
  if (hosts.some((host) => space.hasRoom(host, kind.requests))) return { kind: "apart" };
  const missing = kind.requests.map((request, i) => {
    return hosts.filter((host) => request > 0 && request > space.freeOf(host, i)).length;
  });
  const most = Math.max(...missing);
  // If there is enough of everything, only the GPUs are in the wrong pieces.
  const scarce = most === 0 ? space.gpu : missing.indexOf(most);
  return { kind: "resource", resource: space.resources[scarce]?.name ?? "gpu" };
}
