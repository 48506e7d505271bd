import type { HostEffect } from "../../core/host/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import { type Flow, SharedLine } from "./shared-line.js";
import type { World } from "./world.js";

type Download = Extract<HostEffect, { readonly kind: "download" }>;

/** Download rate of a host in bytes per second, if `network.services` has no bandwidth. */
export const BANDWIDTH = 20_000_000;

/** Number of parts of a download, with a progress report after each. */
const PARTS = 4;

/**
 * The downloads of OS images. All hosts share the bandwidth of `network.services`. Without one, each host has a line of
 * its own.
 */
export class OsImages {
  readonly #world: World;
  readonly #isUp: () => boolean;
  readonly #line: SharedLine | null;
  /** What each transfer of the shared line is for. */
  readonly #parts = new Map<string, { readonly effect: Download; part: number }>();

  constructor(world: World, isUp: () => boolean) {
    this.#world = world;
    this.#isUp = isUp;
    const { bandwidth } = world.scenario.network.services;
    this.#line =
      bandwidth === null
        ? null
        : new SharedLine(world, {
            capacity: bandwidth,
            hostCapacity: bandwidth,
            completed: (flow) => this.#received(flow),
          });
  }

  /** Transfers over the shared line, for the state hash. */
  get downloads(): readonly Flow[] {
    return this.#line?.flows ?? [];
  }

  fetch(node: NodeIndex, effect: Download, cause: number): void {
    if (this.#line === null) {
      this.#fetchAlone(node, effect, cause);
      return;
    }
    this.#parts.set(keyOf(node, effect.id), { effect, part: 1 });
    this.#line.begin({ node, id: effect.id, cause, left: partOf(effect), rate: 0 });
  }

  /** Cancels the downloads of a host that has lost power. */
  forget(node: NodeIndex): void {
    this.#line?.forget(node);
  }

  #fetchAlone(node: NodeIndex, effect: Download, cause: number): void {
    const partTime = Math.ceil((partOf(effect) * 1_000_000) / BANDWIDTH);
    for (let i = 1; i < PARTS; i++) this.#report(node, effect, i, i * partTime, cause);
    this.#world.whileAlive(node, PARTS * partTime, () => this.#conclude(node, effect.id, cause));
  }

  /** A part has arrived over the shared line. */
  #received({ node, id, cause }: Flow): void {
    const download = this.#parts.get(keyOf(node, id));
    if (download === undefined) return;
    const { effect, part } = download;
    if (part === PARTS) {
      this.#parts.delete(keyOf(node, id));
      this.#conclude(node, id, cause);
      return;
    }
    download.part++;
    this.#report(node, effect, part, 0, cause);
    this.#line?.begin({ node, id, cause, left: partOf(effect), rate: 0 });
  }

  #report(node: NodeIndex, effect: Download, parts: number, delay: number, cause: number): void {
    const { id, offsetBytes, sizeBytes } = effect;
    const receivedBytes = Math.min(offsetBytes + parts * partOf(effect), sizeBytes);
    this.#world.answer(node, delay, { kind: "download-progress", id, receivedBytes }, cause);
  }

  /** Ends a download. The host notices a cut link or an outage only now. */
  #conclude(node: NodeIndex, id: number, cause: number): void {
    const { network, scenario } = this.#world;
    const reachable = this.#isUp() && !network.isCut(scenario.update?.node ?? -1, node);
    const stimulus = reachable
      ? ({ kind: "download-done", id, verdict: "good" } as const)
      : ({ kind: "download-failed", id } as const);
    this.#world.answer(node, 0, stimulus, cause);
  }
}

const partOf = ({ sizeBytes, offsetBytes }: Download): number =>
  Math.ceil((sizeBytes - offsetBytes) / PARTS);

const keyOf = (node: NodeIndex, id: number): string => `${node} ${id}`;
