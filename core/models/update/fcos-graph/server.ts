import { type Machine, type Micros, SECOND, unreachable } from "../../../kernel/index.js";
import { buildGraph, type Graph } from "./graph.js";
import type { ReleaseIndex, UpdatesFile } from "./metadata.js";
import { visibleGraph } from "./rollout.js";
import { clientWariness, releaseWariness } from "./wariness.js";

/** The server reads a stream's files again 30 s after it has read them. */
const REFRESH: Micros = 30 * SECOND;

/** What a client sends. */
export interface GraphQuery {
  readonly stream?: string;
  readonly basearch?: string;
  readonly oci?: boolean;
  readonly node_uuid?: string;
  readonly rollout_wariness?: string;
  /** The server ignores these. */
  readonly group?: string;
  readonly platform?: string;
  readonly os_version?: string;
  readonly os_checksum?: string;
}

/** `status` is null if no reply arrived. */
export type GraphReply =
  | { readonly ok: true; readonly graph: Graph }
  | { readonly ok: false; readonly status: number | null };

/** A stream's two files. */
interface StreamFiles {
  readonly releases: ReleaseIndex;
  readonly updates: UpdatesFile;
}

export interface GraphServerConfig {
  /** `fixed`: a host's wariness differs between releases. */
  readonly profile: "faithful" | "fixed";
  /** UTC time at which this machine's clock showed 0, in µs since 1970. */
  readonly epoch: Micros;
  readonly basearches: readonly string[];
  readonly streams: readonly ({ readonly name: string } & StreamFiles)[];
}

export interface GraphServerState {
  readonly config: GraphServerConfig;
  /** In the order of the configuration. */
  readonly streams: {
    readonly name: string;
    served: StreamFiles;
    /** Files that the server has not read yet. */
    next: { readonly files: StreamFiles; readonly from: Micros } | null;
  }[];
}

export type GraphServerStimulus =
  /** The maintainers publish the files of a stream. */
  | ({ readonly kind: "publish"; readonly stream: string } & StreamFiles)
  | { readonly kind: "graph-request"; readonly id: number; readonly query: GraphQuery };

export type GraphServerEffect = {
  readonly kind: "graph-reply";
  readonly id: number;
  readonly reply: GraphReply;
};

export type GraphFact = { readonly kind: "graph.published"; readonly stream: string };

/** The graph builder and the policy engine of Fedora CoreOS as one server. */
export const graphServer: Machine<
  GraphServerConfig,
  GraphServerState,
  GraphServerStimulus,
  GraphFact,
  GraphServerEffect
> = {
  name: "fcos-graph",

  create(config) {
    const streams = config.streams.map(({ name, releases, updates }) => ({
      name,
      served: { releases, updates },
      next: null,
    }));
    return { config, streams };
  },

  step(state, stimulus, now, out) {
    switch (stimulus.kind) {
      case "publish": {
        const stream = state.streams.find(({ name }) => name === stimulus.stream);
        if (stream === undefined) return;
        readFiles(stream, now);
        const files = { releases: stimulus.releases, updates: stimulus.updates };
        stream.next = { files, from: (Math.floor(now / REFRESH) + 1) * REFRESH };
        out.facts.push({ kind: "graph.published", stream: stimulus.stream });
        return;
      }
      case "graph-request": {
        const { id, query } = stimulus;
        out.effects.push({ kind: "graph-reply", id, reply: answer(state, query, now) });
        return;
      }
      default:
        unreachable(stimulus);
    }
  },
};

function readFiles(stream: GraphServerState["streams"][number], now: Micros): void {
  if (stream.next === null || stream.next.from > now) return;
  stream.served = stream.next.files;
  stream.next = null;
}

function answer(state: GraphServerState, query: GraphQuery, now: Micros): GraphReply {
  const { basearches, epoch, profile } = state.config;
  if (!query.basearch || !query.stream) return { ok: false, status: 400 };
  const stream = state.streams.find(({ name }) => name === query.stream);
  // The policy engine answers every error of the graph builder with 500.
  if (stream === undefined || !basearches.includes(query.basearch)) {
    return { ok: false, status: 500 };
  }
  readFiles(stream, now);
  const { releases, updates } = stream.served;
  const scope = { basearch: query.basearch, oci: query.oci ?? false };
  const graph = buildGraph(releases.releases, updates, scope);
  const constant = clientWariness(query);
  const wariness =
    profile === "fixed"
      ? ({ version }: { readonly version: string }) => releaseWariness(query, version)
      : () => constant;
  const seconds = Math.floor((epoch + now) / SECOND);
  return { ok: true, graph: visibleGraph(graph, wariness, seconds) };
}
