import type { ServerResponse } from "node:http";
import express, { type ErrorRequestHandler, type Express, type RequestHandler } from "express";
import { DASHBOARD_ROUTES } from "../../../core/dashboard/index.js";
import { explained, HttpProblem } from "./problem.js";
import { RecentViews } from "./recent.js";
import { dashboardRoutes } from "./routes.js";
import type { DashboardSource } from "./source.js";
import { foreignBody, foreignOrigin, identify, isRead, type Trust } from "./trust.js";

/** A file of the page. */
export interface Asset {
  readonly type: string;
  readonly body: string | Uint8Array;
}

export interface AppOptions extends Trust {
  readonly source: DashboardSource;
  /** By their paths. `/` is the page. */
  readonly assets: ReadonlyMap<string, Asset>;
  /** Routes that need no token, and only read. */
  readonly open?: RequestHandler | undefined;
  /** Routes below `/api`. Viewers may read, and admins may do everything. The `Identity` is in `locals.identity`. */
  readonly api?: RequestHandler | undefined;
  /** Gets the errors that are defects. The client only learns that there was one. */
  readonly onError: (error: unknown, request: string) => void;
}

const BODY_BYTES_MAX = 1 << 20;

const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

const HEADERS = {
  "Cache-Control": "no-store",
  "Content-Security-Policy": POLICY,
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "same-origin",
  "X-Content-Type-Options": "nosniff",
  "X-Frame-Options": "DENY",
};

/** The only requests with a body that change nothing. */
const FORECAST = new RegExp(`^/(ui|api/apps/[^/]+/groups/[^/]+)/${DASHBOARD_ROUTES.forecast}$`);

/** Everything but the routes of hosts. */
export function webApp(options: AppOptions): Express {
  const { source, assets, open, api, onError } = options;
  const recent = new RecentViews();
  const app = express().disable("x-powered-by").disable("etag");
  app.use((request, response, next) => {
    response.set(HEADERS);
    next(isRead(request) ? null : foreignOrigin(options, request));
  });
  app.use((request, response, next) => {
    const asset = assets.get(request.path);
    if (asset === undefined || !isRead(request)) return next();
    response.type(asset.type).send(asset.body);
  });
  if (open !== undefined) app.use(open);
  const guarded = [guard(options, recent), express.json({ limit: BODY_BYTES_MAX })];
  app.use("/ui", guarded, dashboardRoutes(source, recent));
  if (api !== undefined) app.use("/api", guarded, api);
  app.use((request) => {
    const { method, path } = request;
    throw (
      foreignOrigin(options, request) ??
      new HttpProblem(404, `There is no route ${method} ${path}.`)
    );
  });
  const fail: ErrorRequestHandler = (error, _request, response, _next) => {
    sendError(response, error, onError);
  };
  return app.use(fail);
}

/** Lets viewers read and admins write. A new route needs an admin unless its method is GET. */
function guard(trust: Trust, recent: RecentViews): RequestHandler {
  return (request, response, next) => {
    const foreign = foreignOrigin(trust, request);
    if (foreign !== null) throw foreign;
    const identity = identify(trust, request);
    response.locals.identity = identity;
    if (isRead(request)) return next();
    if (request.method !== "POST" || !FORECAST.test(request.baseUrl + request.path)) {
      if (identity.role !== "admin") {
        throw new HttpProblem(403, `${identity.name} is a viewer. Only admins can make changes.`);
      }
      response.on("finish", () => recent.forget());
    }
    next(foreignBody(request));
  };
}

/** Replies with `{ message }`, which never has a stack or the text of a defect. */
export function sendError(
  response: ServerResponse,
  error: unknown,
  onError: AppOptions["onError"],
): void {
  const problem = explained(error);
  const isAbandoned = error instanceof Error && error.name === "AbortError";
  if (problem === null && !isAbandoned)
    onError(error, `${response.req.method} ${response.req.url}`);
  if (response.headersSent) return void response.destroy();
  const { status, message } = problem ?? {
    status: 500,
    message: "The server has failed. Its standard error says why.",
  };
  const body = JSON.stringify({ message });
  response.writeHead(status, {
    ...HEADERS,
    "Content-Type": "application/json; charset=utf-8",
    "Content-Length": Buffer.byteLength(body),
    ...(status === 401 ? { "WWW-Authenticate": "Bearer" } : {}),
  });
  response.end(body);
}
