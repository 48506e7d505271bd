import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, SECOND, stepInPlace } from "../../../kernel/index.js";
import { fcosGraph } from "../index.js";

const { buildGraph, simulatedRelease, visibleGraph } = fcosGraph;

/** Two releases, of which the second is rolled out. */
function streamOf(rollout: fcosGraph.Rollout | null) {
  return {
    releases: { releases: ["1", "2"].map((version) => simulatedRelease(version, ["x86_64"])) },
    updates: {
      stream: "stable",
      releases: rollout === null ? [] : [{ version: "2", metadata: { rollout } }],
    },
  };
}

function graphOf(rollout: fcosGraph.Rollout | null): fcosGraph.Graph {
  const { releases, updates } = streamOf(rollout);
  return buildGraph(releases.releases, updates, { basearch: "x86_64", oci: false });
}

test("`visibleFrom` names the first second at which a host sees a release", async () => {
  const rollout = fc.record(
    {
      start_epoch: fc.integer({ min: 0, max: 1_000_000 }),
      start_percentage: fc.double({ min: 0, max: 1, noNaN: true }),
      duration_minutes: fc.integer({ min: 0, max: 5_000 }),
    },
    { requiredKeys: ["start_epoch"] },
  );
  const wariness = fc.double({ min: 0, max: 1, noNaN: true });
  await fc.assert(
    fc.property(rollout, wariness, fc.nat(1_500_000), (file, wary, now) => {
      const graph = graphOf(file);
      const sees = (seconds: number) => visibleGraph(graph, () => wary, seconds).edges.length > 0;
      const release = graph.nodes[1];
      if (release === undefined) throw new Error("no second release");
      const from = fcosGraph.visibleFrom(release, wary);
      expect(from !== null && from <= now).toBe(sees(now));
      if (from === null) expect(sees(1e12)).toBe(false);
      else if (from > now) {
        expect(sees(from)).toBe(true);
        expect(sees(from - 1)).toBe(false);
      }
    }),
  );
});

test("a release without a rollout is offered to nobody", () => {
  expect(visibleGraph(graphOf(null), () => 0, DAY / SECOND).edges).toEqual([]);
});

test("only in profile fixed does each release begin with other hosts", () => {
  const ids = Array.from({ length: 300 }, (_, i) => ({ node_uuid: `${i}` }));
  const first = (wariness: (id: { node_uuid: string }) => number) =>
    new Set(ids.filter((id) => wariness(id) < 0.1).map(({ node_uuid }) => node_uuid));
  const always = first(fcosGraph.clientWariness);
  const [second, third] = ["2", "3"].map((version) =>
    first((id) => fcosGraph.releaseWariness(id, version)),
  );
  for (const hosts of [always, second, third]) expect(hosts?.size).toBeLessThan(60);
  const both = [...(second ?? [])].filter((id) => third?.has(id));
  expect(both.length).toBeLessThan(10);
});

test("the server answers from new files at most 30 seconds after they were published", () => {
  const server = fcosGraph.graphServer.create({
    profile: "faithful",
    epoch: 0,
    basearches: ["x86_64"],
    streams: [{ name: "stable", ...streamOf(null) }],
  });
  const ask = (now: number, query: fcosGraph.GraphQuery) => {
    const request = { kind: "graph-request", id: 1, query } as const;
    const reply = stepInPlace(fcosGraph.graphServer, server, request, now).effects[0]?.reply;
    return reply?.ok ? reply.graph.edges.length : reply?.status;
  };
  const query = { stream: "stable", basearch: "x86_64", rollout_wariness: "0.5" };
  const publish = {
    kind: "publish",
    stream: "stable",
    ...streamOf({ start_percentage: 1 }),
  } as const;
  stepInPlace(fcosGraph.graphServer, server, publish, HOUR + 10 * SECOND);
  expect(ask(HOUR + 29 * SECOND, query)).toBe(0);
  expect(ask(HOUR + 30 * SECOND, query)).toBe(1);
  expect(ask(HOUR, { stream: "stable" })).toBe(400);
  expect(ask(HOUR, { ...query, stream: "other" })).toBe(500);
});

test("a request over HTTP is read and answered as by the real server", () => {
  const { graphResponse, readGraphQuery } = fcosGraph;
  const read = (text: string) => readGraphQuery(new URLSearchParams(text));
  expect(read("basearch=x86_64&stream=stable&oci=true&other=1&other=2")).toEqual({
    basearch: "x86_64",
    stream: "stable",
    oci: true,
  });
  expect(read("oci=yes")).toBe(null);
  expect(read("stream=stable&stream=next")).toBe(null);
  expect(graphResponse({ ok: false, status: 400 })).toEqual({ status: 400, body: "" });
  const { body } = graphResponse({ ok: true, graph: graphOf({ start_percentage: 1 }) });
  expect(body).toMatch(/^\{\n {2}"nodes": \[\n {4}\{\n {6}"version": "1",\n {6}"metadata"/);
  expect(JSON.parse(body).edges).toEqual([[0, 1]]);
});
