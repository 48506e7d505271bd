/**
 * The update graph of Fedora CoreOS: which release a host may update to, and when.
 *
 * - `buildGraph`: a stream's releases and its updates file as a graph for one architecture
 * - `visibleGraph`: what one client sees of it while releases are rolled out
 * - `visibleFrom`: the first time at which a client sees a release
 * - `graphServer`: the server as a machine; `readGraphQuery` and `graphResponse` connect it to HTTP
 *
 * ```ts
 * const graph = buildGraph(releases, updates, { basearch: "x86_64", oci: false });
 * const wariness = clientWariness({ node_uuid: "e0f3745b108f471cbd4883c6fbed8cdd" }); // 0.65…
 * visibleGraph(graph, () => wariness, now).edges; // without what is still hidden
 * ```
 *
 * Source: coreos/fedora-coreos-cincinnati, 95388bdf. Its temporary replacement of known wrong OCI
 * digests is missing.
 */
export { buildGraph, type Graph, type GraphNode, METADATA } from "./graph.js";
export { graphResponse, readGraphQuery } from "./http.js";
export {
  commitOf,
  type Release,
  type ReleaseIndex,
  type ReleaseUpdate,
  type Rollout,
  simulatedRelease,
  type UpdatesFile,
} from "./metadata.js";
export { throttle, visibleFrom, visibleGraph } from "./rollout.js";
export {
  type GraphFact,
  type GraphQuery,
  type GraphReply,
  type GraphServerEffect,
  type GraphServerState,
  graphServer,
} from "./server.js";
export { clientWariness, releaseWariness } from "./wariness.js";
