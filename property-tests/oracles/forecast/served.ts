import { mkdtempSync, rmSync } from "node:fs";
import { Agent, type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { startUpdateService } from "../../../adapters/update-service/testing/process.js";
import type { Overview, RolloutSummary } from "../../../core/dashboard/index.js";
import { HOUR, MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import { type Comparison, wavesPolicy, wholeRollout } from "./cases.js";
import { Hosts } from "./hosts.js";
import { prepare, type Stage, UNLIMITED } from "./stage.js";
import { readResponse, writeRequest } from "./xml.js";

/** How well the hosts kept up with the scaled clock. */
export interface Pace {
  readonly requests: number;
  readonly failed: number;
  /** From when a request was due until its reply had arrived, on the scaled clock. */
  readonly lag: { readonly median: Micros; readonly p99: Micros; readonly max: Micros };
}

/** Runs hosts through a rollout against a new process of `orrery update-service`. `program` is the built `orrery.js`. */
export async function compareServed(
  program: string,
  size: number,
  seed: number,
  speed: number,
): Promise<Comparison & Pace> {
  const folder = mkdtempSync(join(tmpdir(), "orrery-forecast-"));
  const service = await startUpdateService(
    [process.execPath, program],
    folder,
    "--speed",
    String(speed),
  );
  // With a timeout, the agent closes an idle connection before the server does.
  const agent = new Agent({ keepAlive: true, maxSockets: 64, timeout: 3_000 });
  const call = async (
    path: string,
    headers: Record<string, string>,
    body?: string,
  ): Promise<Buffer> => {
    const options = { agent, headers, method: body === undefined ? "GET" : "POST" };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(new URL(path, service.url), options, resolve).on("error", reject).end(body);
    });
    const reply = Buffer.concat(await response.toArray());
    if (response.statusCode !== 200) throw new Error(`${path}: ${response.statusCode} ${reply}`);
    return reply;
  };
  const admin = { authorization: `Bearer ${service.token}`, "content-type": "application/json" };
  const ui = async <Reply>(route: string, body?: object): Promise<Reply> =>
    JSON.parse(String(await call(`/ui/${route}`, admin, JSON.stringify(body))));
  const stage: Stage = {
    change: (change) => ui("change", change),
    forecast: (question) => ui("forecast", question),
    wait: (span) => sleep(span / MILLISECOND / speed),
    rollout: async () => (await ui<Overview>("overview")).rollouts[0] as RolloutSummary,
  };

  const lags: Micros[] = [];
  let failed = 0;
  let due: Micros = 0;
  const hosts = new Hosts(size, seed, async (omaha, replied) => {
    const since = due;
    try {
      const body = await call("/v1/update/", { "content-type": "text/xml" }, writeRequest(omaha));
      replied({ ok: true, response: readResponse(body) }, now());
    } catch {
      failed++;
      replied({ ok: false, status: null }, now());
    }
    lags.push(now() - since);
  });
  const startMs = performance.now();
  const now = (): Micros => Math.floor((performance.now() - startMs) * MILLISECOND * speed);
  const clock = setInterval(() => {
    const end = now();
    for (due = hosts.time; due <= end; due = hosts.time) hosts.next();
  }, 2);
  try {
    // All hosts at once would overload the service on a scaled clock, and it would observe that lag as slow updates.
    await prepare(stage, wavesPolicy(size), {
      ...UNLIMITED,
      throttle: { from: 0, over: 2 * HOUR },
    });
    const comparison = await wholeRollout(stage);
    lags.sort((a, b) => a - b);
    const at = (share: number): Micros => lags[Math.round(share * (lags.length - 1))] ?? 0;
    return {
      ...comparison,
      requests: lags.length,
      failed,
      lag: { median: at(0.5), p99: at(0.99), max: at(1) },
    };
  } finally {
    clearInterval(clock);
    agent.destroy();
    await service.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}
