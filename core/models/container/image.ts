import type { Bytes, Micros } from "../../kernel/index.js";

/** A closed range of durations, from which one is drawn. */
export type Range = readonly [Micros, Micros];

/** How the process in a container behaves, as described in the scenario. */
export interface ContainerProcess {
  /** Time from its start until it answers on its ports. */
  readonly readyAfter: Range;
  /** Null if it runs until it is stopped. */
  readonly exits: { readonly after: Range; readonly code: number } | null;
  /**
   * Time from SIGTERM to its end. Null if it ignores SIGTERM, as PID 1 does without a handler for
   * it.
   */
  readonly stopTakes: Range | null;
  /** Exit status after SIGTERM. */
  readonly stopCode: number;
}

/** One layer of an image. Images with the same layer share it. */
export interface Layer {
  readonly id: string;
  /** Size as transferred. */
  readonly bytes: Bytes;
}

/** An image as the registry describes it. */
export interface Image {
  readonly layers: readonly Layer[];
  readonly process: ContainerProcess;
  /** Ports that the container listens on. They are ports of the host only with host networking. */
  readonly listens: readonly number[];
}

/**
 * Returns the full name of an image: with its tag, `latest` by default, and without rkt's
 * `docker://`.
 */
export function imageReference(text: string): string {
  const name = text.replace(/^docker:\/\//, "");
  const last = name.slice(name.lastIndexOf("/") + 1);
  return /[:@]/.test(last) ? name : `${name}:latest`;
}

/** The same for each spelling of an image of Docker Hub. */
export const shortImageName = (text: string): string =>
  imageReference(text).replace(/^(?:docker\.io\/)?(?:library\/)?/, "");
