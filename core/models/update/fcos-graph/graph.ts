import type { Release, ReleaseUpdate, UpdatesFile } from "./metadata.js";

/** Keys of a node's metadata. */
export const METADATA = {
  ageIndex: "org.fedoraproject.coreos.releases.age_index",
  scheme: "org.fedoraproject.coreos.scheme",
  barrier: "org.fedoraproject.coreos.updates.barrier",
  barrierReason: "org.fedoraproject.coreos.updates.barrier_reason",
  deadend: "org.fedoraproject.coreos.updates.deadend",
  deadendReason: "org.fedoraproject.coreos.updates.deadend_reason",
  rollout: "org.fedoraproject.coreos.updates.rollout",
  durationMinutes: "org.fedoraproject.coreos.updates.duration_minutes",
  startEpoch: "org.fedoraproject.coreos.updates.start_epoch",
  startValue: "org.fedoraproject.coreos.updates.start_value",
} as const;

/** A graph as it is served: nodes from old to new, and edges as pairs of their indexes. */
export interface Graph {
  readonly nodes: readonly GraphNode[];
  readonly edges: readonly (readonly [from: number, to: number])[];
}

export interface GraphNode {
  readonly version: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** The commit's checksum, or the image's reference with its digest. */
  readonly payload: string;
}

export interface GraphScope {
  readonly basearch: string;
  /** Container images instead of ostree commits. */
  readonly oci: boolean;
}

/**
 * Builds the graph of a stream, with the releases that exist for `scope`. The age index counts all
 * releases, edges count only those in the graph.
 */
export function buildGraph(
  releases: readonly Release[],
  updates: UpdatesFile,
  scope: GraphScope,
): Graph {
  const nodes: GraphNode[] = [];
  for (const [age, release] of releases.entries()) {
    const payload = payloadOf(release, scope);
    if (payload === null) continue;
    const metadata: Record<string, string> = {
      [METADATA.ageIndex]: String(age),
      [METADATA.scheme]: scope.oci ? "oci" : "checksum",
    };
    for (const update of updates.releases) {
      if (update.version === release.version) describe(metadata, update);
    }
    nodes.push({ version: release.version, metadata, payload });
  }
  const edges = edgesBetween(nodes).filter(([from]) => !isDeadEnd(nodes[from]));
  return { nodes, edges };
}

export function isDeadEnd(node: GraphNode | undefined): boolean {
  return node?.metadata[METADATA.deadend] === "true";
}

/** Returns the last payload of the architecture that is not empty. */
function payloadOf(release: Release, { basearch, oci }: GraphScope): string | null {
  const payloads = oci
    ? release["oci-images"]?.map((image) => [image.architecture, image["digest-ref"]] as const)
    : release.commits?.map((commit) => [commit.architecture, commit.checksum] as const);
  const own = payloads?.filter(([name, payload]) => name === basearch && payload !== "");
  return own?.at(-1)?.[1] ?? null;
}

function describe(metadata: Record<string, string>, { metadata: update }: ReleaseUpdate): void {
  if (update.barrier) {
    metadata[METADATA.barrier] = "true";
    metadata[METADATA.barrierReason] = update.barrier.reason || "generic";
  }
  if (update.deadend) {
    metadata[METADATA.deadend] = "true";
    metadata[METADATA.deadendReason] = update.deadend.reason || "generic";
  }
  if (update.rollout) {
    const { start_epoch, start_percentage, duration_minutes } = update.rollout;
    metadata[METADATA.rollout] = "true";
    if (typeof start_epoch === "number") metadata[METADATA.startEpoch] = String(start_epoch);
    if (typeof start_percentage === "number") {
      metadata[METADATA.startValue] = decimal(start_percentage);
    }
    if (typeof duration_minutes === "number") {
      metadata[METADATA.durationMinutes] = String(duration_minutes);
    }
  }
}

/**
 * Edges lead to releases with a rollout and to barriers, from every older release back to the
 * barrier before, that barrier included. A release without either is never offered.
 */
function edgesBetween(nodes: readonly GraphNode[]): [number, number][] {
  const has = (node: GraphNode, key: string) => node.metadata[key] !== undefined;
  const edges: [number, number][] = [];
  const link = (barrierBefore: number, to: number) => {
    for (let from = barrierBefore; from < to; from++) edges.push([from, to]);
  };
  const barrierBefore: number[] = [];
  let barrier = 0;
  for (const [index, node] of nodes.entries()) {
    barrierBefore.push(barrier);
    if (has(node, METADATA.barrier)) barrier = index;
  }
  const order = [...nodes.keys()];
  const isRolledOut = (index: number) => nodes[index] && has(nodes[index], METADATA.rollout);
  for (const to of order.toReversed()) if (isRolledOut(to)) link(barrierBefore[to] ?? 0, to);
  for (const to of order) {
    const node = nodes[to];
    if (node && has(node, METADATA.barrier) && !isRolledOut(to)) link(barrierBefore[to] ?? 0, to);
  }
  return edges;
}

/** Writes a number without an exponent, as Rust does. */
function decimal(value: number): string {
  const [digits = "", exponent] = String(Math.abs(value)).split("e");
  const sign = value < 0 || Object.is(value, -0) ? "-" : "";
  if (exponent === undefined) return sign + digits;
  const [whole = "", fraction = ""] = digits.split(".");
  const power = Number(exponent);
  if (power < 0) return `${sign}0.${"0".repeat(-power - 1)}${whole}${fraction}`;
  return sign + whole + fraction.padEnd(power, "0");
}
