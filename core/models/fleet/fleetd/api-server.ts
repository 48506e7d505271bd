import type { FleetHttpResponse } from "../api/index.js";
import { beginRequest, nextCall } from "../api/index.js";
import { callRegistry } from "../grpc/index.js";
import type { ApiRequest, FleetHttpCall, FleetHttpClient, FleetState } from "../process/index.js";
import { callEtcd, metricsText, type Step } from "../process/index.js";
import type { RegistryReply } from "../registry/index.js";

/**
 * Handles a client's request: responds immediately, or after the calls to the registry that it
 * needs.
 */
export function handleRequest(step: Step, { client, request }: FleetHttpCall): void {
  const metrics = () => metricsText(step.state.engine.counts);
  const { run, response } = beginRequest(request, servesNext(step.state), metrics);
  if (run === null) answer(step, client, response);
  else proceed(step, { client, run });
}

/**
 * Whether this server handles the next connection. During a reload every other one goes to the
 * second server, which responds with 503.
 */
function servesNext({ phase, server }: FleetState): boolean {
  if (phase !== "running") return false;
  return server.reload === null || server.reload.asked++ % 2 === 0;
}

/** Handles the reply to a call of a request. */
export function apiReplied(step: Step, id: number, reply: RegistryReply): void {
  const request = step.state.api.get(id);
  if (request === undefined) return;
  step.state.api.delete(id);
  request.run.replies.push(reply);
  proceed(step, request);
}

function proceed(step: Step, request: ApiRequest): void {
  const { call, response } = nextCall(step.state.config, request.run);
  if (call === null) answer(step, request.client, response);
  else {
    const id = "rpc" in call ? callRegistry(step, "api", call) : callEtcd(step, "api", call);
    step.state.api.set(id, request);
  }
}

function answer(step: Step, client: FleetHttpClient, response: FleetHttpResponse): void {
  step.out.effects.push({ kind: "http-response", client, response });
}
