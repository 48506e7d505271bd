import { fcosGraph } from "../../core/models/update/index.js";
import type { Suite } from "./suite.js";
import { forEachRow, type RowRun } from "./witness.js";

const { buildGraph, clientWariness, graphServer, throttle, visibleGraph } = fcosGraph;

/** The update graph and its rollouts, compared with Fedora CoreOS's graph server. */
export const fcosGraphSuite: Suite = {
  name: "fcos-graph",
  about: "update graphs, rollouts and served replies, against fedora-coreos-cincinnati 95388bdf",
  run(dataDir, report) {
    const compare = <Row extends { readonly id: string }>(file: string, run: RowRun<Row>) =>
      forEachRow(dataDir, `rollouts/fcos-graph/${file}.jsonl`, report, run, canonical);
    compare("edges", edgesCase);
    compare("throttle", throttleCase);
    compare("wariness", warinessCase);
    compare("responses", responseCase);
  },
};

/** Writes JSON with sorted keys. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) =>
    typeof part === "object" && part !== null && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part,
  );
}

interface View {
  readonly graph: string;
  readonly now: number;
  readonly rollout_wariness?: string;
  readonly node_uuid?: string;
  readonly edges: fcosGraph.Graph["edges"];
}

interface EdgesCase {
  readonly id: string;
  readonly releases: readonly {
    readonly version: string;
    readonly commits?: Readonly<Record<string, string>>;
    readonly oci?: Readonly<Record<string, string>>;
  }[];
  readonly updates: readonly ({ readonly version: string } & fcosGraph.ReleaseUpdate["metadata"])[];
  readonly graphs: Readonly<
    Record<string, { readonly nodes: readonly number[]; readonly edges: fcosGraph.Graph["edges"] }>
  >;
  readonly views: readonly View[];
}

function edgesCase(row: EdgesCase): { expected: unknown; actual: unknown } {
  const releases = row.releases.map(
    ({ version, commits, oci }): fcosGraph.Release => ({
      version,
      ...(commits && {
        commits: Object.entries(commits).map(([architecture, checksum]) => ({
          architecture,
          checksum,
        })),
      }),
      ...(oci && {
        "oci-images": Object.entries(oci).map(([architecture, digest]) => ({
          architecture,
          "digest-ref": digest,
        })),
      }),
    }),
  );
  const updates = {
    stream: "stable",
    releases: row.updates.map(({ version, ...metadata }) => ({ version, metadata })),
  };
  const graphOf = (name: string) => {
    const [basearch = "", oci] = name.split("+");
    return buildGraph(releases, updates, { basearch, oci: oci === "oci" });
  };
  const versions = releases.map(({ version }) => version);
  const graphs = Object.keys(row.graphs).map((name) => {
    const { nodes, edges } = graphOf(name);
    return [name, nodes.map(({ version }) => versions.indexOf(version)), edges];
  });
  const views = row.views.map((view) => {
    const wariness = clientWariness(view);
    return visibleGraph(graphOf(view.graph), () => wariness, view.now).edges;
  });
  return {
    expected: [
      ...Object.entries(row.graphs).map(([name, { nodes, edges }]) => [name, nodes, edges]),
      ...row.views.map(({ edges }) => edges),
    ],
    actual: [...graphs, ...views],
  };
}

interface ThrottleCase {
  readonly id: string;
  readonly now: number;
  readonly rollout: fcosGraph.Rollout;
  readonly throttle: number;
}

function throttleCase(row: ThrottleCase): { expected: unknown; actual: unknown } {
  const releases = [{ version: "1", commits: [{ architecture: "x86_64", checksum: "c" }] }];
  const updates = {
    stream: "stable",
    releases: [{ version: "1", metadata: { rollout: row.rollout } }],
  };
  const [node] = buildGraph(releases, updates, { basearch: "x86_64", oci: false }).nodes;
  return { expected: row.throttle, actual: node && throttle(node, row.now) };
}

interface WarinessCase {
  readonly id: string;
  readonly rollout_wariness: string | null;
  readonly node_uuid: string | null;
  readonly wariness: number | "NaN";
}

function warinessCase(row: WarinessCase): { expected: unknown; actual: unknown } {
  const wariness = clientWariness(row);
  return { expected: row.wariness, actual: Number.isNaN(wariness) ? "NaN" : wariness };
}

interface ResponseCase {
  readonly id: string;
  readonly now: number;
  readonly releases: fcosGraph.ReleaseIndex;
  readonly updates: fcosGraph.UpdatesFile;
  readonly query: {
    readonly basearch: string;
    readonly stream: string;
    readonly oci: boolean;
    readonly node_uuid: string | null;
    readonly rollout_wariness: string | null;
  };
  readonly response: unknown;
}

function responseCase(row: ResponseCase): { expected: unknown; actual: unknown } {
  const { releases, updates, query } = row;
  const server = graphServer.create({
    profile: "faithful",
    epoch: row.now * 1_000_000,
    basearches: [query.basearch],
    streams: [{ name: query.stream, releases, updates }],
  });
  const { node_uuid, rollout_wariness, ...scope } = query;
  const sent = {
    ...scope,
    ...(node_uuid !== null && { node_uuid }),
    ...(rollout_wariness !== null && { rollout_wariness }),
  };
  const effects: fcosGraph.GraphServerEffect[] = [];
  const request = { kind: "graph-request", id: 1, query: sent } as const;
  graphServer.step(server, request, 0, { facts: [], effects });
  const reply = effects[0]?.reply;
  return { expected: row.response, actual: reply?.ok ? reply.graph : reply };
}
