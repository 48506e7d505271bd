/** What users who came before a deploy get after it: their session, their item, and the pages of a recording. */
import { shortened } from "../../../core/view/index.js";
import { hasRoutes } from "../../../sim/scenario/index.js";
import type { Client } from "../client.js";
import { walkApi } from "../discovery/index.js";
import type { Exchange, Server } from "../exchange.js";
import { fillRequest } from "../names.js";
import { hasJsonObject, hasStatusBetween, type Reply } from "../protocols.js";
import { type Call, lineOf, Recorder, runTests, sendCall } from "../recording/index.js";
import { NoVerdict } from "../trials/index.js";

/** A request that worked before the deploy. Returns null if it still does, and otherwise what it gets. */
export type Visit = (server: Server) => Promise<string | null>;

const READS_MAX = 200;
const VALUE_LENGTH_MAX = 40;

const isServed = (reply: Reply): boolean => hasStatusBetween(reply, 200, 399);
const isBroken = (reply: Reply): boolean => hasStatusBetween(reply, 500, 599);

/** The client logs in again after any error, but a browser keeps its cookie. A 401 or a login page is right. */
export function visitWithSessionOf(client: Client, write: Exchange | undefined): Visit[] {
  if (write?.session === undefined) return [];
  const { scenario } = client.process.run.simulation;
  const line = fillRequest(client.requests.readOf(write), write.session.names, scenario);
  const headers = write.session.headers(client.workload.headers);
  return [
    async (server) => {
      const reply = await client.send(server, line, headers);
      return isBroken(reply)
        ? `a user whose session began before the deploy gets ${client.quote(reply)}`
        : null;
    },
  ];
}

/** Lets `--tests` or a walk through OpenAPI fill the tables. Gives its reads, and how the command has failed. */
export async function fillByRecording(
  client: Client,
  server: Server,
): Promise<[Call[], string | null]> {
  const { tests, openapi = "" } = client.workload;
  if (!hasRoutes(client)) return [[], null];
  const calls: Call[] = [];
  const recorder = new Recorder(client, async (call, send) => {
    const reply = await send();
    if (reply !== null && isServed(reply)) calls.push(call);
  });
  await recorder.listen(client.servers);
  const ending = tests === undefined ? null : await runTests(recorder, tests);
  const walked =
    tests === undefined ? await walkApi(recorder.sender, server, openapi, ["DELETE"]) : [];
  await recorder.close();
  if (typeof walked === "string") throw new NoVerdict(walked);
  // A test suite tidies up after itself, but a migration must meet rows.
  if (calls.some(({ method }) => method === "DELETE"))
    for (const call of calls.filter(({ method }) => /^(?:POST|PUT)$/.test(method)))
      await sendCall(call);
  const reads = new Map(
    calls.filter(({ method }) => method === "GET").map((call) => [call.url, call]),
  );
  const problem = ending ?? (calls.length === 0 ? "got no request served" : null);
  return [[...reads.values()].slice(0, READS_MAX), problem && client.hide(problem)];
}

/** Keeps the reads that the present version serves. */
export async function visitsOf(client: Client, reads: readonly Call[]): Promise<Visit[]> {
  const visits: Visit[] = [];
  for (const read of reads) {
    if (!isServed(await sendCall(read))) continue;
    visits.push(async (server) => {
      const reply = await sendCall(
        client.servers.includes(read.server) ? read : { ...read, server },
      );
      return isBroken(reply)
        ? `"${client.hide(lineOf(read))}" gets ${client.quote(reply)}, but worked before`
        : null;
    });
  }
  return visits;
}

/** The plain values of a reply in JSON, by their paths. Lists are left out, because new items move the old ones. */
export function fieldsOf(reply: Reply): Map<string, string> {
  if (!hasStatusBetween(reply, 200, 299) || !hasJsonObject(reply)) return new Map();
  const below = (node: unknown, path: string): [string, string][] => {
    if (Array.isArray(node)) return [];
    if (typeof node !== "object" || node === null) return [[path, JSON.stringify(node)]];
    return Object.entries(node).flatMap(([key, each]) =>
      below(each, path ? `${path}.${key}` : key),
    );
  };
  try {
    return new Map(below(JSON.parse(reply.body), ""));
  } catch {
    return new Map();
  }
}

/** Names the first field that had the same value in two reads before the deploy, and has another now. */
export function changedField(
  [first, second, now]: readonly ReadonlyMap<string, string>[],
  ignored: readonly string[] = [],
): string | undefined {
  for (const [path, value] of first ?? []) {
    const changed = now?.get(path) ?? value;
    const isIgnored = ignored.some((name) => `.${path}.`.includes(`.${name}.`));
    if (changed === value || second?.get(path) !== value || isIgnored) continue;
    const [before, after] = [value, changed].map((each) => shortened(each, VALUE_LENGTH_MAX));
    return `the field ${path} of an old item was ${before}, and is now ${after}`;
  }
  return undefined;
}
