import { etcdMethods, methodTypes } from "../../clients/etcd/index.js";
import { clientOfRequest } from "./caller.js";
import { type Route, routeOf } from "./gateway-routes.js";
import type { Exchange } from "./http.js";
import { fromJson, JsonProblem, parseJson, toJson } from "./json.js";
import type { EtcdLine } from "./port.js";
import type { CallContext, MemberService } from "./service.js";
import { CallFailure } from "./status.js";
import { failureOf, type StreamSink } from "./stream.js";

/** A request to the gateway. */
interface GatewayCall {
  readonly service: MemberService;
  readonly exchange: Exchange;
  readonly context: CallContext;
  readonly line: EtcdLine;
  /** gRPC path of the method. */
  readonly path: string;
  /** Full names of the messages. */
  readonly types: { readonly request: string; readonly response: string };
}

/**
 * Handles an HTTP/1.1 request to `/v3/…`. Formats of errors and status codes are those of the grpc-gateway that the
 * release is built with: 1.9 in etcd 3.4, 2 in 3.6.
 *
 * @param below - the path after `/v3/`
 */
export async function gateway(
  service: MemberService,
  exchange: Exchange,
  below: string,
): Promise<void> {
  const line = service.member.state()?.config.profile.line ?? "3.4";
  const route = routeOf(below, line);
  if (route === undefined || exchange.method !== "POST") return noRoute(exchange, line, route);
  const [path, kind] = route;
  const types = methodTypes(path);
  if (types === null) throw new Error(`no method ${path}`);
  const deadline = new AbortController();
  const signal = AbortSignal.any([exchange.signal, deadline.signal]);
  const context: CallContext = { options: metadataOf(exchange), signal };
  const call: GatewayCall = { service, exchange, context, line, path, types };
  const timeoutMs = readTimeout(exchange.request.headers["grpc-timeout"]);
  if (timeoutMs === null) {
    const text = `invalid grpc-timeout: ${String(exchange.request.headers["grpc-timeout"])}`;
    return answerFailure(call, new CallFailure(3, text), false);
  }
  const expired = new CallFailure(4, "context deadline exceeded");
  if (timeoutMs < 1) return answerFailure(call, expired, false);
  const timer = setTimeout(() => deadline.abort(expired), Math.min(timeoutMs, TIMER_MAX_MS));
  exchange.signal.addEventListener("abort", () => clearTimeout(timer));
  if (kind === "stream") return stream(call);
  let message: Record<string, unknown>;
  try {
    const body = await exchange.body();
    if (body === null) throw new JsonProblem("http: request body too large");
    const text = body.toString("latin1");
    message = text.trim() === "" ? {} : fromJson(parseJson(text), types.request, line);
  } catch (error) {
    if (!(error instanceof JsonProblem)) throw error;
    return answerFailure(call, new CallFailure(3, error.message), false);
  }
  if (kind === "answers") {
    open(call).message(message);
    return;
  }
  try {
    checkSize(service, path, message);
    const answer = await service.call(path, message, context);
    exchange.header("Grpc-Metadata-Content-Type", "application/grpc");
    exchange.json(200, toJson(answer, types.response));
  } catch (error) {
    if (deadline.signal.aborted) answerFailure(call, expired, false);
    else answerFailure(call, failureOf(error), true);
  }
}

/** Longest delay of a Node timer, ms. */
const TIMER_MAX_MS = 2 ** 31 - 1;

function noRoute(exchange: Exchange, line: EtcdLine, route: Route | undefined): void {
  const [status, text] = route === undefined ? [404, "Not Found"] : [405, "Method Not Allowed"];
  if (line === "3.4") exchange.plainError(status, text);
  else if (route === undefined) exchange.json(404, { code: 5, message: text });
  else exchange.json(501, { code: 12, message: text });
}

/** gRPC metadata from HTTP headers. */
function metadataOf({ request }: Exchange): CallContext["options"] {
  const { headers } = request;
  const token = headers["grpc-metadata-token"] ?? headers.authorization;
  return {
    client: clientOfRequest(request),
    ...(typeof token === "string" ? { token } : {}),
    ...(headers["grpc-metadata-hasleader"] === "true" ? { requireLeader: true } : {}),
  };
}

const UNITS_MS: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 1e-3,
  n: 1e-6,
};

/** Reads the header Grpc-Timeout, such as `500m` for 500 ms; null if it is invalid. */
function readTimeout(text: string | readonly string[] | undefined): number | null {
  if (text === undefined) return TIMER_MAX_MS;
  const [, digits = "", unit = ""] = /^(\d{1,18})([HMSmun])$/.exec(String(text)) ?? [];
  return digits === "" ? null : Number(digits) * (UNITS_MS[unit] ?? 0);
}

/** etcd's gateway calls the member's gRPC port, so gRPC's message limit applies to it as well. */
function checkSize(service: MemberService, path: string, message: Record<string, unknown>): void {
  const size = etcdMethods().get(path)?.requestSerialize(message).length ?? 0;
  service.checkSize(size);
}

/** Opens a streaming method whose responses go to the client. */
function open(call: GatewayCall): ReturnType<MemberService["open"]> {
  const { service, exchange, path, context } = call;
  const handle = service.open(path, context, sink(call));
  exchange.onDrain(() => handle.drained());
  context.signal.addEventListener("abort", () => {
    const { reason }: { readonly reason: unknown } = context.signal;
    handle.gone(reason instanceof CallFailure ? reason : undefined);
  });
  return handle;
}

/** A bidirectional stream: the body is a sequence of JSON objects, each response is a line. */
function stream(call: GatewayCall): void {
  const { exchange, types, line } = call;
  const handle = open(call);
  const splitter = new JsonSplitter();
  let received = 0;
  let isOver = false;
  const end = (): void => {
    if (!isOver) handle.halfClosed();
    isOver = true;
  };
  exchange.request.on("data", (chunk: Buffer) => {
    if (isOver) return;
    try {
      for (const text of splitter.push(chunk.toString("latin1"))) {
        handle.message(fromJson(parseJson(text), types.request, line));
        received++;
      }
    } catch (error) {
      // An invalid message ends the requests. Only 3.4 reports it, and only if it is the first.
      if (received > 0 || line !== "3.4") return end();
      isOver = true;
      handle.gone(new CallFailure(2, failureOf(error).message));
    }
  });
  exchange.request.on("end", end);
}

/** Splits a stream of JSON objects. */
export class JsonSplitter {
  #text = "";
  #at = 0;
  #depth = 0;
  #quoted = false;
  #escaped = false;

  /** Yields the objects completed by this chunk. Throws a `JsonProblem` for other values and objects over 10 MiB. */
  *push(chunk: string): Generator<string, void> {
    this.#text += chunk;
    for (; this.#at < this.#text.length; this.#at++) {
      const char = this.#text[this.#at] as string;
      if (this.#quoted) {
        if (this.#escaped) this.#escaped = false;
        else if (char === "\\") this.#escaped = true;
        else if (char === '"') this.#quoted = false;
      } else if (char === '"') this.#quoted = this.#depth > 0 || fail(char);
      else if (char === "{") this.#depth++;
      else if (char === "}" && this.#depth > 0) {
        if (--this.#depth > 0) continue;
        const whole = this.#text.slice(0, this.#at + 1);
        this.#text = this.#text.slice(this.#at + 1);
        this.#at = -1;
        yield whole;
      } else if (this.#depth === 0 && !/\s/.test(char)) fail(char);
    }
    if (this.#text.length > OBJECT_MAX) throw new JsonProblem("http: request body too large");
  }
}

const OBJECT_MAX = 10 << 20;

function fail(char: string): never {
  throw new JsonProblem(`invalid character '${char}' looking for beginning of value`);
}

/** Sends responses as lines of `{"result":…}`. */
function sink(call: GatewayCall): StreamSink {
  const { exchange, types, line } = call;
  return {
    send: (message) => {
      if (!exchange.answered) {
        exchange.header("Content-Type", "application/json");
        exchange.header("Grpc-Metadata-Content-Type", "application/grpc");
        exchange.begin(200);
      }
      return exchange.write(`${JSON.stringify({ result: toJson(message, types.response) })}\n`);
    },
    end: (failure) => {
      if (!exchange.answered) {
        if (failure !== null) return answerFailure(call, failure, false);
        if (line === "3.4") exchange.header("Content-Type", "application/json");
        exchange.begin(200);
        exchange.finish();
        return;
      }
      if (failure !== null) {
        const { code, details: message } = failure;
        const status = httpStatus(code, line);
        const old = { grpc_code: code, http_code: status, message, http_status: HTTP_TEXT[status] };
        exchange.write(`${JSON.stringify({ error: line === "3.4" ? old : { code, message } })}\n`);
      }
      exchange.finish();
    },
  };
}

/** @param called - the call reached gRPC, which returned the failure */
function answerFailure(
  { exchange, line }: GatewayCall,
  { code, details: message }: CallFailure,
  called: boolean,
): void {
  const status = httpStatus(code, line);
  if (line !== "3.4") exchange.json(status, { code, message });
  else if (!called) exchange.json(status, { error: message, message, code });
  else exchange.jsonWithTrailer(status, { error: message, message, code }, CALLED);
}

/** Trailer of responses to calls that reached gRPC. */
const CALLED = { "Grpc-Trailer-Content-Type": "application/grpc" };

/** HTTP status for a gRPC code. */
function httpStatus(code: number, line: EtcdLine): number {
  return (line === "3.4" ? HTTP_STATUS[code] : (NEW_HTTP_STATUS[code] ?? HTTP_STATUS[code])) ?? 500;
}

const HTTP_STATUS: Readonly<Record<number, number>> = {
  0: 200,
  1: 408,
  2: 500,
  3: 400,
  4: 504,
  5: 404,
  6: 409,
  7: 403,
  8: 429,
  9: 412,
  10: 409,
  11: 400,
  12: 501,
  13: 500,
  14: 503,
  15: 500,
  16: 401,
};

/** Where grpc-gateway 2 differs. */
const NEW_HTTP_STATUS: Readonly<Record<number, number>> = { 1: 499, 9: 400 };

const HTTP_TEXT: Readonly<Record<number, string>> = {
  400: "Bad Request",
  401: "Unauthorized",
  403: "Forbidden",
  404: "Not Found",
  408: "Request Timeout",
  409: "Conflict",
  412: "Precondition Failed",
  429: "Too Many Requests",
  500: "Internal Server Error",
  501: "Not Implemented",
  503: "Service Unavailable",
  504: "Gateway Timeout",
};
