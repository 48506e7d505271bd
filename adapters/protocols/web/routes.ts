import { type Request, type RequestHandler, type Response, Router } from "express";
import {
  DASHBOARD_ROUTES,
  type ForecastAnswer,
  type ForecastQuestion,
  type Identity,
} from "../../../core/dashboard/index.js";
import { readIds, sendCsv } from "./every-host.js";
import { HttpProblem, problemOf } from "./problem.js";
import { read } from "./read.js";
import type { RecentViews } from "./recent.js";
import {
  controlWords,
  forecastQuestion,
  hostFilter,
  hostQuery,
  oneHostQuery,
  payloadQuery,
  readChange,
  releaseIds,
  releaseQuery,
  rolloutQuery,
} from "./schemas.js";
import type { DashboardSource } from "./source.js";

/** The connection is silent while a forecast is computed, or a release is downloaded. */
const WORK_MS_MAX = 600_000;

type Route = readonly [method: "get" | "post", handler: RequestHandler];

function missing(what: string): never {
  throw new HttpProblem(404, `There is no ${what}.`);
}

const identityOf = (response: Response): Identity => response.locals.identity;

/** Returns a signal that aborts long work when nobody waits for the response any more. */
function whileAwaited(response: Response): AbortSignal {
  const gone = new AbortController();
  response.setTimeout(WORK_MS_MAX).on("close", () => {
    if (!response.writableEnded) gone.abort();
  });
  return gone.signal;
}

/** Asks for a forecast, and cancels it if nobody waits for the response any more. @throws HttpProblem */
export async function forecastOf(
  source: Pick<DashboardSource, "forecast">,
  question: ForecastQuestion,
  response: Response,
): Promise<ForecastAnswer> {
  const answer = await (source.forecast?.(question, whileAwaited(response)) ??
    missing("planner here"));
  if ("ok" in answer) throw problemOf(answer);
  return answer;
}

/** Lets the service download and verify the files of a release. @throws HttpProblem if that fails */
export async function verifyRelease(
  source: Pick<DashboardSource, "verify">,
  { appId, releaseId }: Readonly<Record<"appId" | "releaseId", string>>,
  response: Response,
): Promise<void> {
  const found = await source.verify?.(appId, releaseId, whileAwaited(response));
  const result = found ?? missing(`release ${JSON.stringify(releaseId)}`);
  if (!result.ok) throw problemOf(result);
}

/** The routes of the page. They expect a guard before them, which puts an `Identity` into `locals.identity`. */
export function dashboardRoutes(source: DashboardSource, recent: RecentViews): Router {
  const view = (project: (query: Request["query"]) => unknown): Route => [
    "get",
    ({ url, query }, response) => {
      response.type("json").send(recent.json(url, () => project(query)));
    },
  ];
  const reply = (
    method: Route[0],
    answer: (request: Request, response: Response) => unknown,
  ): Route => [method, async (request, response) => response.json(await answer(request, response))];

  const routes: Record<keyof typeof DASHBOARD_ROUTES, Route> = {
    identity: reply("get", (_, response) => identityOf(response)),
    overview: view(() => source.overview()),
    rollout: view((query) => {
      const { id } = read(rolloutQuery, query);
      return source.rollout(id) ?? missing(`rollout ${id}`);
    }),
    release: view((query) => {
      const { appId, version } = read(releaseQuery, query);
      return source.release?.(appId, version) ?? missing(`release ${JSON.stringify(version)}`);
    }),
    hosts: view((query) => source.hosts(read(hostQuery, query))),
    hostIds: reply("get", ({ query }) => readIds(source.everyHost(read(hostFilter, query)))),
    hostsCsv: [
      "get",
      ({ query }, response) => sendCsv(response, source.everyHost(read(hostFilter, query))),
    ],
    host: view((query) => {
      const { appId, id } = read(oneHostQuery, query);
      return source.host(appId, id) ?? missing(`host ${JSON.stringify(id)}`);
    }),
    payloads: reply("get", async ({ query }) => {
      const { path } = read(payloadQuery, query);
      if (path === undefined) return (await source.payloads?.list()) ?? [];
      return (await source.payloads?.describe(path)) ?? missing(`payload ${JSON.stringify(path)}`);
    }),
    forecast: reply("post", ({ body }, response) =>
      forecastOf(source, read(forecastQuestion, body), response),
    ),
    verify: reply("post", async ({ body }, response) => {
      await verifyRelease(source, read(releaseIds, body), response);
      return {};
    }),
    change: reply("post", async ({ body }, response) => {
      const result = await source.change(readChange(body), identityOf(response).name);
      if (!result.ok) throw problemOf(result);
      return {};
    }),
    control: reply("post", async ({ body }) => {
      const { words } = read(controlWords, body);
      const { ok, text } = await (source.control?.(words) ?? missing("simulated cluster here"));
      if (!ok) throw new HttpProblem(400, text);
      return { text };
    }),
  };

  const router = Router();
  for (const name of Object.keys(routes) as (keyof typeof routes)[]) {
    const [method, handler] = routes[name];
    router[method](`/${DASHBOARD_ROUTES[name]}`, handler);
  }
  return router;
}
