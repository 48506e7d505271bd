import { once } from "node:events";
import { type IncomingHttpHeaders, type OutgoingHttpHeaders, request } from "node:http";
import { request as secureRequest } from "node:https";
import { text as readText } from "node:stream/consumers";
import type { Router } from "express";
import { RecentViews } from "../recent.js";
import { dashboardRoutes } from "../routes.js";
import { serveWeb, type WebOptions, type WebServer } from "../server.js";
import type { DashboardSource } from "../source.js";
import { memoryToken } from "../tokens.js";

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** Undefined if the body is no JSON. */
  readonly json: ReturnType<typeof JSON.parse>;
}

export interface Sent {
  readonly token?: string;
  /** All but a string is sent as JSON. */
  readonly body?: unknown;
  readonly headers?: OutgoingHttpHeaders;
  /** The certificate to trust. */
  readonly ca?: Buffer;
}

/** Sends a request such as `GET /health`. Unlike `fetch`, it sends any header and path as given. */
export async function send(
  url: string,
  line: string,
  { token, body, ca, ...sent }: Sent = {},
): Promise<Reply> {
  const [method, path] = line.split(" ");
  const headers = {
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
    ...(body !== undefined && { "content-type": "application/json" }),
    ...sent.headers,
  };
  const options = { method, path, headers };
  const call =
    ca === undefined ? request(url, options) : secureRequest(url, { ...options, ca, agent: false });
  const [response] = await once(
    call.end(typeof body === "string" ? body : JSON.stringify(body)),
    "response",
  );
  const text = await readText(response);
  const isJson = text !== "" && /^application\/json/.test(response.headers["content-type"]);
  return {
    status: response.statusCode,
    headers: response.headers,
    text,
    json: isJson ? JSON.parse(text) : undefined,
  };
}

/** Returns every route, as in `GET /api/apps/:app`. */
export function routesOf(prefix: string, router: Router): string[] {
  return router.stack.flatMap(({ route }) => {
    if (route === undefined) throw new Error(`${prefix} has a layer that is no route`);
    return route.stack.map(({ method }) => `${method.toUpperCase()} ${prefix}${route.path}`);
  });
}

function unused(): never {
  throw new Error("the test has no such source");
}

/** A source that fails at every use. */
export const NO_SOURCE: DashboardSource = {
  overview: unused,
  rollout: unused,
  hosts: unused,
  everyHost: unused,
  host: unused,
  change: unused,
};

export const PAGE_ROUTES: readonly string[] = routesOf(
  "/ui",
  dashboardRoutes(NO_SOURCE, new RecentViews()),
);

const admin = memoryToken({ name: "ada", role: "admin" });
const viewer = memoryToken({ name: "vic", role: "viewer" });

/** Tokens that `serveForTest` accepts. */
export const ADMIN = { token: admin.token };
export const VIEWER = { token: viewer.token };

/** Listens on a free port of loopback. */
export function serveForTest(options: Partial<WebOptions>): Promise<WebServer> {
  return serveWeb({
    source: NO_SOURCE,
    assets: new Map([["/", { type: "text/html", body: "<!doctype html>" }]]),
    listen: { host: "127.0.0.1", port: 0 },
    tokens: { identify: (token) => admin.identify(token) ?? viewer.identify(token) },
    onError: console.error,
    ...options,
  });
}
