import type { Bytes, Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { Span } from "../values/span.js";

/** Container engines on every host, and the registry from which they pull. */
export interface ContainersSpec {
  /** Node of the registry. */
  readonly node: NodeIndex;
  readonly docker: {
    /** Version whose behaviour is modelled, such as `1.12`. */
    readonly version: string;
    /** `--live-restore`: containers outlive their daemon. */
    readonly liveRestore: boolean;
    /** Time from the daemon's start until it is ready. */
    readonly startTakes: Span;
  };
  /** Version of flannel, such as `0.7`. */
  readonly flannel: string;
  /** Total bandwidth of the registry, in bytes per second. */
  readonly registryBandwidth: Bytes;
  /** Download bandwidth of one host, in bytes per second. */
  readonly hostBandwidth: Bytes;
  readonly images: readonly ImageSpec[];
}

/** An image, and how the process in it behaves. */
export interface ImageSpec {
  /** Name with its tag. */
  readonly name: string;
  /** The name of the program that has its file. Absent if it is only described. */
  readonly program?: string;
  /** On every host's disk from the start, for docker and rkt. */
  readonly present: boolean;
  readonly layers: readonly { readonly id: string; readonly bytes: Bytes }[];
  readonly readyAfter: Span;
  readonly exits: { readonly after: Span; readonly code: number } | null;
  /** Null if it ignores SIGTERM. */
  readonly stopTakes: Span | null;
  readonly stopCode: number;
  /** Ports on which it answers with host networking. */
  readonly listens: readonly number[];
}

/** Users who keep requesting a page through the balancers. */
export interface UsersSpec {
  /** Time of the first request. */
  readonly from: Micros;
  readonly every: Micros;
  /** Timeout of one request. */
  readonly timeout: Micros;
  /** Hosts with a balancer. The requests go to them in turn. */
  readonly through: readonly NodeIndex[];
}
