import { type Graph, type GraphNode, METADATA } from "../fcos-graph/index.js";
import { compareUtf8 } from "../utf8.js";

/** A release that is installed, or that can be. */
export interface LocalRelease {
  readonly version: string;
  /** The checksum of its ostree commit. */
  readonly payload: string;
}

export type Choice =
  /** Null: stay on the booted release. */
  | { readonly ok: true; readonly update: LocalRelease | null }
  | { readonly ok: false; readonly error: string };

const STAY: Choice = { ok: true, update: null };

/**
 * Zincati's choice of a release: of the targets of the booted release's edges that are not in the
 * denylist, the one with the highest age index. Whether that would be a downgrade is checked
 * afterwards. Dead ends don't matter.
 *
 * @param booted - payload of the booted release
 * @param denylist - payloads that must not be chosen
 */
export function chooseRelease(
  graph: Graph,
  booted: string,
  denylist: readonly string[],
  allowDowngrade: boolean,
): Choice {
  const position = positionOf(graph, booted);
  const node = graph.nodes[position];
  if (node === undefined) return STAY;
  const current = candidate(node);
  if (typeof current === "string") return { ok: false, error: current };
  let next: Candidate | null = null;
  for (const [from, to] of graph.edges) {
    if (from !== position) continue;
    const target = graph.nodes[to];
    if (target === undefined) {
      return { ok: false, error: `target node '${to}' not present in graph` };
    }
    const release = candidate(target);
    if (typeof release === "string") return { ok: false, error: release };
    if (denylist.includes(release.payload)) continue;
    if (next === null || compare(release, next) > 0) next = release;
  }
  if (next === null || (compare(next, current) <= 0 && !allowDowngrade)) return STAY;
  return { ok: true, update: { version: next.version, payload: next.payload } };
}

/**
 * Returns why the booted release gets no more updates, or null. The agent shows it at each login.
 * It doesn't depend on the denylist, nor on whether the rest of the release's node can be read.
 */
export function deadEndReason(graph: Graph, booted: string): string | null {
  const metadata = graph.nodes.find(({ payload }) => payload === booted)?.metadata;
  if (metadata?.[METADATA.deadend] !== "true") return null;
  return metadata[METADATA.deadendReason] || "(unknown reason)";
}

function positionOf(graph: Graph, booted: string): number {
  return graph.nodes.findIndex(
    ({ metadata, payload }) => payload === booted && metadata[METADATA.scheme] === "checksum",
  );
}

interface Candidate extends LocalRelease {
  readonly age: bigint;
}

/** Reads a node, or returns the error. */
function candidate({ version, payload, metadata }: GraphNode): Candidate | string {
  if (version === "") return "empty version field";
  if (payload === "") return "empty payload field (checksum)";
  const scheme = metadata[METADATA.scheme];
  if (scheme === undefined) return `missing metadata key: ${METADATA.scheme}`;
  if (scheme !== "checksum" && scheme !== "oci") return `unexpected payload scheme: ${scheme}`;
  const age = metadata[METADATA.ageIndex];
  if (age === undefined) return `missing metadata key: ${METADATA.ageIndex}`;
  const isNumber = /^\+?[0-9]+$/.test(age) && BigInt(age.replace("+", "")) < 2n ** 64n;
  if (!isNumber) return `invalid age_index value: ${age}`;
  return { version, payload, age: BigInt(age.replace("+", "")) };
}

/** Releases of the same age have an arbitrary but fixed order. */
function compare(a: Candidate, b: Candidate): number {
  if (a.age !== b.age) return a.age < b.age ? -1 : 1;
  return compareUtf8(a.version, b.version) || compareUtf8(a.payload, b.payload);
}
