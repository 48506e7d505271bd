import type { HostEffect } from "../../core/host/index.js";
import { MILLISECOND, type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import type { Image } from "../../core/models/container/index.js";
import type { ContainersSpec, ImageSpec } from "../scenario/index.js";
import { LOST } from "./network.js";
import { type Flow, SharedLine } from "./shared-line.js";
import type { World } from "./world.js";

type FetchEffect = Extract<
  HostEffect,
  { readonly kind: "fetch-manifest" | "fetch-layer" | "cancel-fetch" }
>;

const SERVICE_TIME: Micros = 5 * MILLISECOND;

/** docker's timeout for a registry that does not reply (registry/auth.go). */
const TIMEOUT: Micros = 15 * SECOND;

/** Time after which TCP retransmits a lost packet. */
const RESEND: Micros = SECOND;

/** Size of a manifest, in bytes. */
const MANIFEST = 2_000;

/**
 * The image registry. All transfers share its bandwidth, and those to one host share the host's bandwidth,
 * both with max-min fairness.
 */
export class ImageRegistry {
  readonly #world: World;
  readonly #spec: ContainersSpec;
  readonly #line: SharedLine;
  #outages = 0;

  constructor(world: World, spec: ContainersSpec) {
    this.#world = world;
    this.#spec = spec;
    this.#line = new SharedLine(world, {
      capacity: spec.registryBandwidth,
      hostCapacity: spec.hostBandwidth,
      isOpen: (node) => !this.#isCut(node),
      completed: ({ node, id, cause }) => world.answer(node, 0, { kind: "fetched", id }, cause),
    });
  }

  /** Returns the state that determines how the run continues, for the state hash. */
  state(): unknown {
    return { flows: this.#line.flows, outages: this.#outages };
  }

  /** Performs a request of a host's container engines. */
  perform(node: NodeIndex, effect: FetchEffect, cause: number): void {
    switch (effect.kind) {
      case "fetch-manifest":
        this.#sendManifest(node, effect.id, effect.image, cause);
        return;
      case "fetch-layer":
        this.#begin({ node, id: effect.id, cause, left: effect.bytes, rate: 0 });
        return;
      case "cancel-fetch":
        this.#line.drop((flow) => flow.node === node && flow.id === effect.id);
    }
  }

  /** Ends (`up`) or begins an outage, which closes all connections and refuses new ones. Outages may overlap. */
  setUp(up: boolean): void {
    this.#outages += up ? -1 : 1;
    if (!up) for (const flow of this.#line.drop(() => true)) this.#break(flow, 0);
  }

  /** Cancels all transfers to a host that has lost power. */
  forget(node: NodeIndex): void {
    this.#line.forget(node);
  }

  #sendManifest(node: NodeIndex, id: number, name: string, cause: number): void {
    const there = this.#delay(node, this.#spec.node, 500);
    const back = this.#delay(this.#spec.node, node, MANIFEST);
    if (there === null || back === null) {
      this.#world.answer(node, TIMEOUT, { kind: "fetch-broken", id }, cause);
      return;
    }
    const found = this.#spec.images.find((image) => image.name === name);
    const image = found === undefined ? null : imageOf(found);
    this.#world.whileAlive(node, there, () => {
      const stimulus =
        this.#outages > 0
          ? ({ kind: "fetch-broken", id } as const)
          : ({ kind: "manifest", id, image } as const);
      this.#world.answer(node, SERVICE_TIME + back, stimulus, cause);
    });
  }

  #begin(flow: Flow): void {
    const delay = this.#delay(flow.node, this.#spec.node, 500);
    if (delay === null) {
      this.#break(flow, TIMEOUT);
      return;
    }
    if (this.#outages > 0) {
      this.#break(flow, 2 * delay);
      return;
    }
    this.#line.begin(flow);
  }

  #break({ node, id, cause }: Flow, delay: Micros): void {
    this.#world.answer(node, delay, { kind: "fetch-broken", id }, cause);
  }

  #isCut(node: NodeIndex): boolean {
    const { network } = this.#world;
    return network.isCut(node, this.#spec.node) || network.isCut(this.#spec.node, node);
  }

  /** Draws the one-way delay of a packet; null if the link is cut. */
  #delay(from: NodeIndex, to: NodeIndex, bytes: number): Micros | null {
    const { network, at } = this.#world;
    if (network.isCut(from, to)) return null;
    const delay = network.delay(from, to, bytes, at, true);
    return delay === LOST ? RESEND : delay;
  }
}

/** Converts an image for the hosts' container engines. */
export function imageOf(spec: ImageSpec): Image {
  const range = ({ low, high }: { readonly low: number; readonly high: number }) =>
    [low, high] as const;
  return {
    layers: spec.layers,
    process: {
      readyAfter: range(spec.readyAfter),
      exits: spec.exits === null ? null : { after: range(spec.exits.after), code: spec.exits.code },
      stopTakes: spec.stopTakes === null ? null : range(spec.stopTakes),
      stopCode: spec.stopCode,
    },
    listens: spec.listens,
  };
}
