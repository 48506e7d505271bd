import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { unescape as percentDecoded } from "node:querystring";
import { opensAt } from "../../../core/models/drain-controller/index.js";
import { fcosGraph, type fleetlock } from "../../../core/models/update/index.js";
import {
  type Health,
  lookForSlot,
  mapOffers,
  type RebootGroupSpec,
  slotRequestOf,
} from "../../../core/operate/update-server/index.js";
import type { TlsFiles } from "../../clients/etcd/index.js";
import {
  type AnsweredApp,
  isKnown,
  readOmahaRequest,
  writeOmahaResponse,
  XML_HEADER,
} from "../../protocols/etcd/index.js";
import {
  clientAddress,
  HttpProblem,
  sendError,
  type TrustedProxy,
  type WebOptions,
} from "../../protocols/web/index.js";
import { NodeLooks, type ServedCluster } from "../nodes/index.js";
import type { ServicePort } from "../port.js";
import { utcOf } from "../utc.js";
import { bodyOf } from "./body.js";
import { offeredName } from "./files.js";
import { lookAt } from "./health.js";
import { codebaseOf } from "./payload-folder.js";
import { RateLimit } from "./rate-limit.js";

export interface HostRouteOptions {
  readonly proxy?: TrustedProxy | undefined;
  /** Where hosts download the service's own payloads. Default: the address that they asked. */
  readonly publicUrl?: URL | undefined;
  /** Requests per second from one address. Default: no limit. */
  readonly rate?: number | undefined;
  /** A secret without slashes at its ends. Omaha is then only served at `/v1/update/SUFFIX`. */
  readonly suffix?: string | undefined;
  /** For the etcd clusters of reboot groups. */
  readonly etcdTls?: TlsFiles;
  /** With it, a host may reboot only when its node is drained. */
  readonly cluster?: ServedCluster | undefined;
  readonly onError?: WebOptions["onError"];
}

/** The first is Nebraska's. */
const OMAHA_BYTES_MAX = 64 * 1024;
const LOCK_BYTES_MAX = 1024;
const APPS_MAX = 8;
const EVENTS_MAX = 16;
const TEXT_MAX = 128;
const IMAGE_MAX = 512;

interface Context extends HostRouteOptions {
  readonly port: ServicePort;
  /** Looks that are under way. Requests share them, so that many hosts cannot flood a gate. */
  readonly looks: Map<RebootGroupSpec, Promise<Health>>;
  readonly nodes: NodeLooks | undefined;
}

interface Asked {
  readonly request: IncomingMessage;
  readonly path: string;
  readonly address: string;
}

interface Route {
  readonly method: string;
  readonly type: string;
  answer(
    context: Context,
    asked: Asked,
  ): Promise<{ readonly status: number; readonly body: string }>;
}

const OMAHA: Route = { method: "POST", type: "text/xml", answer: omaha };
const FLEET_LOCK: Route = { method: "POST", type: "application/json", answer: fleetLock };

const OMAHA_PATH = "/v1/update";

const ROUTES: ReadonlyMap<string, Route> = new Map([
  [OMAHA_PATH, OMAHA],
  [`${OMAHA_PATH}/`, OMAHA],
  ["/v1/graph", { method: "GET", type: "application/json", answer: graph }],
  ["/v1/pre-reboot", FLEET_LOCK],
  ["/v1/steady-state", FLEET_LOCK],
]);

/** Returns the handler of hosts' requests. It passes other paths on. */
export function hostRoutes(
  port: ServicePort,
  options: HostRouteOptions = {},
): NonNullable<WebOptions["before"]> {
  const nodes = options.cluster && new NodeLooks(options.cluster);
  const context = { ...options, port, nodes, looks: new Map() };
  const limit = options.rate === undefined ? null : new RateLimit(options.rate);
  const serve = async (
    route: Route,
    path: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> => {
    if (request.method !== route.method) {
      response.setHeader("Allow", route.method);
      throw new HttpProblem(
        405,
        `Found ${request.method}; expected ${route.method}. This address is for hosts.`,
      );
    }
    const address = clientAddress(options.proxy, request);
    const waitSeconds = limit?.waitOf(address, performance.now()) ?? 0;
    if (waitSeconds > 0) {
      response.setHeader("Retry-After", waitSeconds);
      throw new HttpProblem(429, `${address} sends more than ${options.rate} requests per second.`);
    }
    const { status, body } = await route.answer(context, { request, path, address });
    response.writeHead(status, {
      "Content-Type": route.type,
      "Content-Length": Buffer.byteLength(body),
      "Cache-Control": "no-store",
    });
    response.end(body);
  };
  return (request, response, next) => {
    const fail = (error: unknown): void =>
      sendError(response, error, options.onError ?? console.error);
    if (options.suffix !== undefined && request.url?.startsWith(OMAHA_PATH)) {
      // The status is Nebraska's (pkg/middleware, OmahaSecret).
      if (!hasSuffix(request.url, options.suffix))
        return fail(new HttpProblem(501, "The update URL of this service has a secret suffix."));
      // The report of a defect names the URL.
      request.url = OMAHA_PATH;
    }
    const [path = ""] = (request.url ?? "").split("?", 1);
    const route = ROUTES.get(path);
    if (route === undefined) return next();
    serve(route, path, request, response).catch(fail);
  };
}

/** The time of the comparison says nothing of the secret. */
function hasSuffix(url: string, suffix: string): boolean {
  const digest = (text: string): Buffer => createHash("sha256").update(text).digest();
  const path = percentDecoded(url.replace(/\/?(\?.*)?$/s, ""));
  return timingSafeEqual(digest(path), digest(`${OMAHA_PATH}/${suffix}`));
}

function checkCount(found: number, max: number, what: string): void {
  if (found > max) throw new HttpProblem(400, `Found ${found} ${what}; expected at most ${max}.`);
}

function checkTexts(texts: object, max = TEXT_MAX): void {
  for (const [name, text] of Object.entries(texts)) {
    if (typeof text === "string" && text.length > max)
      checkCount(text.length, max, `characters in ${name}`);
  }
}

async function wholeBody(request: IncomingMessage, bytesMax: number): Promise<Buffer> {
  const body = await bodyOf(request, bytesMax);
  if (body === null)
    throw new HttpProblem(400, `Expected a whole body of at most ${bytesMax} bytes.`);
  return body;
}

async function omaha(
  { port, publicUrl }: Context,
  { request, address }: Asked,
): ReturnType<Route["answer"]> {
  const apps = readOmahaRequest(await wholeBody(request, OMAHA_BYTES_MAX));
  if (apps === null) return { status: 200, body: XML_HEADER };
  checkCount(apps.length, APPS_MAX, "applications");
  for (const app of apps) {
    checkCount(app.request.events.length, EVENTS_MAX, "events");
    checkTexts(app.request);
    for (const event of app.request.events) {
      checkTexts(event);
      const isWhole = [event.type, event.result, event.errorCode].every(Number.isSafeInteger);
      if (!isWhole) throw new HttpProblem(400, "A number of an event is too large.");
    }
  }
  const scheme = "encrypted" in request.socket ? "https" : "http";
  const base = publicUrl?.href.replace(/\/$/, "") ?? `${scheme}://${request.headers.host}`;
  const answered: AnsweredApp[] = [];
  for (const app of apps) {
    const contact = {
      arch: app.arch,
      alias: app.alias.slice(0, TEXT_MAX),
      address,
      ...(app.platform && { platform: app.platform.slice(0, TEXT_MAX) }),
      ...(app.firstVersion && { firstVersion: app.firstVersion.slice(0, TEXT_MAX) }),
    };
    const answer = await port.ask({ kind: "omaha", request: app.request, contact });
    const response = mapOffers(answer, ({ urls, packageName, sha256, extraFiles = [] }) => ({
      urls: urls.map((url) => codebaseOf(url, packageName, base)),
      extraFiles: extraFiles.map((file) => ({
        ...file,
        name: offeredName({ filename: packageName, sha256 }, file.name),
      })),
    }));
    answered.push({ app, response });
    if (!isKnown({ app, response })) break;
  }
  return { status: 200, body: writeOmahaResponse(answered) };
}

async function graph(
  { port }: Context,
  { request, path, address }: Asked,
): ReturnType<Route["answer"]> {
  // This GET takes a grant, and any web page can make a browser send one. Only the user agent always shows that.
  const { origin, "sec-fetch-site": site, "user-agent": agent } = request.headers;
  if (origin !== undefined || site !== undefined || agent?.startsWith("Mozilla/")) {
    throw new HttpProblem(403, "The update graph is for hosts, not for browsers.");
  }
  const query = fcosGraph.readGraphQuery(new URLSearchParams(request.url?.slice(path.length)));
  const { os_checksum, ...rest } = query ?? {};
  checkTexts(rest);
  checkTexts({ os_checksum }, IMAGE_MAX);
  const reply = query && (await port.ask({ kind: "graph", query, address }));
  if (reply?.ok) return fcosGraph.graphResponse(reply);
  throw new HttpProblem(
    400,
    "Expected stream, basearch, node_uuid, os_version and os_checksum once each, as Zincati sends them.",
  );
}

async function fleetLock(context: Context, asked: Asked): ReturnType<Route["answer"]> {
  const body = (await wholeBody(asked.request, LOCK_BYTES_MAX)).toString("latin1");
  const protocol = asked.request.headers["fleet-lock-protocol"]?.toString() ?? null;
  const request = { path: asked.path, protocol, body };
  const received = slotRequestOf(context.port.state, request);
  if (!received.valid) {
    if (received.client === undefined) return received.answer;
    // The machine lists hosts of an unknown group.
    checkTexts(received.client);
    return context.port.ask({ kind: "fleet-lock", request, health: null });
  }
  checkTexts({ id: received.request.id });
  const { port, nodes } = context;
  const slot = received.request;
  const health = await healthFor(context, slot);
  if (!nodes?.covers(slot.group))
    return port.ask({ kind: "fleet-lock", request, health, ...closedWindow(context) });
  return nodes.answer(slot.id, {
    needed: () => lookForSlot(port.state, slot, { health, ...closedWindow(context) }),
    async decide(node) {
      // A look at a node can take a minute.
      const fresh = node?.sight.node ? await healthFor(context, slot) : health;
      return port.ask({
        kind: "fleet-lock",
        request,
        health: fresh,
        node,
        ...closedWindow(context),
      });
    },
  });
}

/** The window is a setting of this process, so each question in the log must say whether it was closed. */
function closedWindow({ port, cluster }: Context): { closedUntil?: string } {
  if (!cluster?.window) return {};
  const { epoch } = port.state.service.config;
  const now = port.now();
  const opens = opensAt(cluster.window, epoch + now) - epoch;
  return opens > now ? { closedUntil: utcOf(port.state, opens).replace(".000", "") } : {};
}

/** Returns a fresh look at the host's reboot group; null if the answer doesn't depend on one. */
async function healthFor(
  { port, looks, etcdTls = {} }: Context,
  { purpose, group, id }: fleetlock.SlotRequest,
): Promise<Health | null> {
  const known = port.state.rebootGroups.get(group);
  if (known === undefined || purpose === "unlock") return null;
  const { spec, holders } = known;
  if (holders.size >= spec.slots && !holders.has(id)) return null;
  const look = looks.getOrInsertComputed(spec, () =>
    lookAt(spec, etcdTls).finally(() => looks.delete(spec)),
  );
  const health = await look;
  // An operator may have added a gate in the meantime.
  return port.state.rebootGroups.get(group)?.spec === spec ? health : null;
}
