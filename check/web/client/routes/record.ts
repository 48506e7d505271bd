/** Keeps each request of the command, or of a walk through OpenAPI, with the rows before and after it. */

import type { Reply, Server } from "../../../client/index.js";
import { walkApi } from "../discovery/index.js";
import { type Call, Recorder } from "../recording/index.js";
import type { Snapshot } from "../stores/index.js";
import { NoVerdict, type Point } from "../trials/index.js";
import { runTests } from "../visit/index.js";
import { type Bench, WATCH } from "./bench.js";
import { type Change, changesBetween, unquoted } from "./changes.js";
import { routesOfCalls } from "./names.js";

export interface Step extends Call {
  /** Its place in the recording. */
  readonly index: number;
  readonly route: string;
  /** Null if it has stayed open. */
  readonly reply: Reply | null;
  readonly points: readonly Point[];
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly changes: readonly Change[];
  /** Whether the tables have changed their columns since, so that its rows cannot be put back. */
  readonly isOutdated: boolean;
}

export interface Recording {
  readonly steps: readonly Step[];
  /** What a pass does not cover, in sentences. */
  readonly gaps: readonly string[];
}

/** Learns what the servers do without any request. The first wait is for the rest of their start. */
async function watchIdle({ client, wire, stores, restless }: Bench): Promise<void> {
  await stores.survey();
  await stores.read();
  await client.sleep(WATCH);
  await stores.survey();
  const before = await stores.read();
  wire.isIdle = true;
  await client.sleep(WATCH);
  wire.isIdle = false;
  wire.mayExpire = false;
  for (const change of changesBetween(before, await stores.read())) restless.learn(change);
}

export async function record(bench: Bench, servers: readonly Server[]): Promise<Recording> {
  const { client, stores, restless } = bench;
  const { tests, openapi } = client.workload;
  const calls: (Omit<Step, "index" | "route" | "isOutdated"> & { readonly schema: string })[] = [];
  await watchIdle(bench);
  const recorder = new Recorder(client, async (call, send) => {
    const schema = await stores.survey();
    const before = await stores.read();
    let reply = null as Reply | null;
    const points = await bench.pointsDuring(async () => {
      reply = await send();
      await bench.settle();
    });
    await stores.survey();
    const after = await stores.read();
    const changes = restless.changesBetween(before, after);
    calls.push({ ...call, reply, points, before, after, changes, schema });
  });
  await recorder.listen(servers);
  const ending = tests === undefined ? null : await runTests(recorder, tests);
  if (ending?.isFatal) throw new NoVerdict(ending.problem);
  const [server = servers[0]] = client.servers;
  const walk =
    tests === undefined && openapi !== undefined && server !== undefined
      ? await walkApi(recorder.sender, server, openapi)
      : { paths: [], gaps: [] };
  await recorder.close();
  if (typeof walk === "string") throw new NoVerdict(walk);
  const gaps = [...(ending === null ? [] : [ending.problem]), ...recorder.gaps, ...walk.gaps];
  if (calls.length === 0) {
    const ports = [...new Set(servers.map(({ port }) => `localhost:${port}`))].join(" or ");
    const how = ending === null ? "" : `, and ${ending.how}`;
    const nothing = `the command of --tests has sent no request to ${ports}${how}`;
    throw new NoVerdict([nothing, ...recorder.gaps].join("; "));
  }
  const schema = await stores.survey();
  const cells = calls.flatMap(({ changes }) =>
    changes.flatMap(({ added, removed }) => [added, removed].flat(2)),
  );
  const stored = new Set(cells.map(unquoted));
  const routes = routesOfCalls(calls, walk.paths, stored);
  const steps = calls.map((call, index) => ({
    ...call,
    index,
    route: client.hide(routes[index] ?? ""),
    isOutdated: call.schema !== schema,
  }));
  return { steps, gaps: gaps.map(client.hide) };
}
