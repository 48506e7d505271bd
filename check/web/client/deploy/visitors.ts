/** What users who came before a deploy get after it: their session, their item, and the pages of a recording. */
import { hasRoutes } from "../../../../sim/scenario/index.js";
import type { Client, Exchange, Server } from "../../../client/index.js";
import { fillRequest, hasStatusBetween, type Reply } from "../../../client/index.js";
import { walkApi } from "../discovery/index.js";
import { type Call, lineOf, Recorder, sendCall } from "../recording/index.js";
import { NoVerdict } from "../trials/index.js";
import { type Recording, Replay, recordTests } from "../visit/index.js";
import { differenceIn, fieldsOf, pathOf } from "./recorded-reads.js";

/**
 * What a request gets that worked before the deploy. `broken` is 5xx, and `silent` is no reply. A `changed` reply lacks something.
 * An `unseen` one, such as a request for a new login, says nothing about the data.
 */
export type Sight =
  | { readonly kind: "served" }
  | { readonly kind: "broken" | "silent" | "changed" | "unseen"; readonly what: string };

export type Visit = (server: Server) => Promise<Sight>;

/** The requests of `--tests` or of a walk through OpenAPI that were served. */
export interface Recorded {
  readonly reads: readonly Call[];
  readonly writes: readonly Call[];
  /** What the drills therefore do not cover, in sentences. */
  readonly gaps: readonly string[];
}

const READS_MAX = 200;
const SERVED: Sight = { kind: "served" };
const LOGIN_PAGE = /log[-_]?in|sign[-_]?in|auth/i;

const isServed = (reply: Reply): boolean => hasStatusBetween(reply, 200, 399);

function failureOf(reply: Reply): "broken" | "silent" | undefined {
  if (reply.status === undefined) return "silent";
  return hasStatusBetween(reply, 500, 599) ? "broken" : undefined;
}

/** The client logs in again after any error, but a browser keeps its cookie. A 401 or a login page is right. */
export function visitWithSessionOf(client: Client, write: Exchange | undefined): Visit[] {
  // The recorded reads of a replay have the session of its visit.
  if (write?.session === undefined || client.replay !== undefined) return [];
  const line = fillRequest(client.requests.readOf(write), write.session.names);
  const headers = write.session.headers(client.workload.headers);
  return [
    async (server) => {
      const reply = await client.send(server, line, headers);
      const kind = failureOf(reply);
      return kind
        ? { kind, what: `a user whose session began before the deploy gets ${client.quote(reply)}` }
        : SERVED;
    },
  ];
}

/** The ID of the item that a POST has made. */
const idIn = (reply: Reply): string | undefined =>
  /[^/]+$/.exec(String(reply.headers?.location ?? ""))?.[0] ??
  fieldsOf(reply).get("id")?.replaceAll('"', "");

/** A test suite tidies up after itself, but a migration must meet rows. Returns the reads, which then ask for the new items. */
async function writeAgain(
  served: ReadonlyMap<Call, Reply>,
  reads: readonly Call[],
): Promise<Call[]> {
  const moves = new Map<string, string>();
  const moved = (call: Call): Call => {
    const [from, to] =
      [...moves].findLast(([path]) => `${pathOf(call)}/`.startsWith(`${path}/`)) ?? [];
    return from && to ? { ...call, url: to + call.url.slice(from.length) } : call;
  };
  for (const [call, reply] of served) {
    if (!/^(?:POST|PUT)$/.test(call.method)) continue;
    const again = moved(call);
    const [before, after] = [reply, await sendCall(again)].map(idIn);
    if (call.method === "POST" && before && after && /^[\w.~-]+$/.test(after))
      moves.set(`${pathOf(call)}/${before}`, `${pathOf(again)}/${after}`);
  }
  return reads.map(moved);
}

async function recordWalk(
  client: Client,
  server: Server,
  openapi: string,
): Promise<Omit<Recording, "visit">> {
  const calls: Recording["calls"][number][] = [];
  const recorder = new Recorder(client, async (call, send) => {
    const reply = await send();
    if (reply !== null) calls.push({ ...call, reply });
  });
  await recorder.listen(client.servers);
  const walked = await walkApi(recorder.sender, server, openapi, ["DELETE"]);
  await recorder.close();
  if (typeof walked === "string") throw new NoVerdict(walked);
  return { calls, ending: null, gaps: new Set([...recorder.gaps, ...walked.gaps]) };
}

/** Lets `--tests` or a walk through OpenAPI fill the tables. */
export async function fillByRecording(client: Client, server: Server): Promise<Recorded> {
  const { tests, openapi = "" } = client.workload;
  if (!hasRoutes(client)) return { reads: [], writes: [], gaps: [] };
  const recording =
    tests === undefined
      ? await recordWalk(client, server, openapi)
      : await (client.replay instanceof Replay
          ? client.replay.recording
          : recordTests(client, client.servers, tests));
  const { ending } = recording;
  if (ending?.isFatal) throw new NoVerdict(ending.problem);
  const served = new Map<Call, Reply>(
    recording.calls.filter(({ reply }) => isServed(reply)).map((call) => [call, call.reply]),
  );
  const calls = [...served.keys()];
  const gets = calls.filter(({ method }) => method === "GET");
  const hasDeleted = calls.some(({ method }) => method === "DELETE");
  const current = hasDeleted ? await writeAgain(served, gets) : gets;
  const reads = [...new Map(current.map((call) => [call.url, call])).values()];
  const gaps = [...recording.gaps];
  const problem = ending?.how ?? (calls.length === 0 ? "got no request served" : null);
  const source = tests === undefined ? "the walk through OpenAPI" : "the command of --tests";
  if (problem !== null) gaps.push(`${source} ${problem}`);
  if (reads.length > READS_MAX)
    gaps.push(
      `only the first ${READS_MAX} of ${reads.length} recorded reads were repeated after each deploy`,
    );
  return {
    reads: reads.slice(0, READS_MAX),
    writes: calls.filter(({ method }) => /^(?:POST|PUT|PATCH)$/.test(method)),
    gaps: gaps.map(client.hide),
  };
}

/**
 * Keeps the reads that the present version serves twice.
 *
 * @param meanwhile - lets time pass and other users write, so that the fields which change by themselves are known
 */
export async function visitsOf(
  client: Client,
  { reads, writes }: Pick<Recorded, "reads" | "writes">,
  meanwhile: () => Promise<void>,
): Promise<Visit[]> {
  const firsts = new Map<Call, Reply>();
  for (const read of reads) firsts.set(read, await sendCall(read));
  if (reads.length > 0) await meanwhile();
  const visits: Visit[] = [];
  for (const [read, first] of firsts) {
    const second = isServed(first) ? await sendCall(read) : first;
    if (!isServed(second)) continue;
    visits.push(async (server) => {
      const reply = await sendCall(
        client.servers.includes(read.server) ? read : { ...read, server },
      );
      const line = `"${client.hide(lineOf(read))}"`;
      const kind = failureOf(reply) ?? refusalOf(reply, second);
      if (kind) return { kind, what: `${line} gets ${client.quote(reply)}, but worked before` };
      const difference = differenceIn(read, [first, second, reply], writes, client.workload.ignore);
      return difference ? { kind: "changed", what: `in ${line}, ${difference}` } : SERVED;
    });
  }
  return visits;
}

function refusalOf(reply: Reply, before: Reply): "changed" | "unseen" | undefined {
  const leadsToLogin = ({ headers }: Reply): boolean => LOGIN_PAGE.test(String(headers?.location));
  if ([401, 403, 429].includes(reply.status ?? 0)) return "unseen";
  if (leadsToLogin(reply) && !leadsToLogin(before)) return "unseen";
  return isServed(reply) ? undefined : "changed";
}
