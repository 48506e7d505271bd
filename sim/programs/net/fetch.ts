/**
 * `fetch` on `node:http`, with Node's own `Request` and `Response`. Node's fetch (undici) cannot be used, because its
 * connections and timers are shared by the whole thread.
 */
import http, { Agent, request as httpRequest, type IncomingMessage } from "node:http";
import { type Process, swap } from "../runtime/index.js";
import { perProcess } from "./node-http.js";

/** The defaults of undici. */
const CONNECT_TIMEOUT_MS = 10_000;
const HEADERS_TIMEOUT_MS = 300_000;
const KEEP_ALIVE_MS = 4_000;
const REDIRECTS_MAX = 20;

const REDIRECTS = [301, 302, 303, 307, 308];
const WITHOUT_BODY = [204, 205, 304];

const agentOf = perProcess(() => new Agent({ keepAlive: true, timeout: KEEP_ALIVE_MS }));

/** One request of a chain of redirects. */
interface Hop {
  readonly url: URL;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Buffer | null;
}

/**
 * Node's undici leaves its agent in a global as it loads, and the package undici would use that one in every process. So it is
 * loaded now, and the global is emptied. Node's classes that need an agent get one for their process.
 */
function removeGlobalAgent(): void {
  Reflect.get(globalThis, "Request");
  const globals = globalThis as Record<PropertyKey, unknown>;
  const keys = Object.getOwnPropertySymbols(globalThis).filter(({ description }) =>
    description?.startsWith("undici.globalDispatcher"),
  );
  // The first is Node's own. The second one wraps it for older versions of the package.
  const [own] = keys;
  if (own === undefined) return;
  const Dispatcher = Object(globals[own]).constructor;
  const unwrapped = keys.filter((key) => globals[key] instanceof Dispatcher);
  for (const key of keys) globals[key] = undefined;
  for (const name of ["WebSocket", "EventSource"].filter((each) => each in globals)) {
    const value = new Proxy(globals[name] as new () => object, {
      construct(real, given, target) {
        for (const key of unwrapped) globals[key] ??= new Dispatcher();
        return Reflect.construct(real, given, target);
      },
    });
    globals[name] = value;
    if (name in http) Reflect.defineProperty(http, name, { value });
  }
}

export function installFetch(): void {
  removeGlobalAgent();
  swap(globalThis, "fetch", fetchIn, () => true);
}

async function fetchIn(
  process: Process,
  input: string | URL | Request,
  init?: RequestInit,
): Promise<Response> {
  const request = new Request(input, init);
  // The request's own signal follows this one only until the garbage collector takes the request.
  const signal = init?.signal ?? (input instanceof Request ? input.signal : null);
  const { method, headers, redirect } = request;
  const url = new URL(request.url);
  checkScheme(process, url);
  const body = request.body === null ? null : Buffer.from(await request.arrayBuffer());
  let hop: Hop = { url, method, headers, body };
  for (let redirects = 0; ; redirects++) {
    signal?.throwIfAborted();
    const reply = await send(process, hop, signal);
    const {
      statusCode = 0,
      headers: { location },
    } = reply;
    if (!REDIRECTS.includes(statusCode) || location === undefined || redirect === "manual") {
      return responseOf(reply, hop, redirects > 0, signal);
    }
    reply.resume();
    if (redirect === "error") throw failed(new Error("unexpected redirect"));
    if (redirects === REDIRECTS_MAX) throw failed(new Error("redirect count exceeded"));
    hop = follow(hop, statusCode, new URL(location, hop.url));
    checkScheme(process, hop.url);
  }
}

function checkScheme(process: Process, { protocol, host }: URL): void {
  if (protocol !== "http:") throw process.refuse(`fetch of ${protocol}//${host}`);
}

function follow(hop: Hop, status: number, url: URL): Hop {
  const headers = new Headers(hop.headers);
  if (url.origin !== hop.url.origin)
    for (const name of ["authorization", "cookie"]) headers.delete(name);
  const becomesGet = status === 303 ? hop.method !== "HEAD" : status < 303 && hop.method === "POST";
  if (!becomesGet) return { ...hop, url, headers };
  for (const name of ["content-type", "content-length"]) headers.delete(name);
  return { url, method: "GET", headers, body: null };
}

function send(process: Process, hop: Hop, signal: AbortSignal | null): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const headers = { accept: "*/*", "user-agent": "node", ...Object.fromEntries(hop.headers) };
    const request = httpRequest(hop.url, { method: hop.method, headers, agent: agentOf(process) });
    const giveUp = (ms: number, what: string): NodeJS.Timeout => {
      const code = `UND_ERR_${what.toUpperCase()}_TIMEOUT`;
      return setTimeout(() => request.destroy(coded(`${what} Timeout Error`, code)), ms).unref();
    };
    const timer = giveUp(HEADERS_TIMEOUT_MS, "Headers");
    request.once("socket", (socket) => {
      if (!socket.connecting) return;
      const connecting = giveUp(CONNECT_TIMEOUT_MS, "Connect");
      socket.once("connect", () => clearTimeout(connecting));
    });
    const abort = (): void => void request.destroy();
    signal?.addEventListener("abort", abort, { once: true });
    request.once("close", () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    });
    request.on("error", (error) => reject(signal?.aborted ? signal.reason : failed(error)));
    request.once("response", (reply) => {
      clearTimeout(timer);
      resolve(reply);
    });
    request.end(hop.body ?? undefined);
  });
}

function responseOf(
  reply: IncomingMessage,
  { url, method }: Hop,
  redirected: boolean,
  signal: AbortSignal | null,
): Response {
  const { statusCode: status = 0, statusMessage: statusText = "", headersDistinct } = reply;
  const headers = new Headers();
  for (const [name, values = []] of Object.entries(headersDistinct)) {
    for (const value of values) headers.append(name, value);
  }
  const hasBody = method !== "HEAD" && !WITHOUT_BODY.includes(status);
  if (!hasBody) reply.resume();
  const body = hasBody ? bodyOf(reply, signal) : null;
  return Object.defineProperties(new Response(body, { status, statusText, headers }), {
    url: { value: url.href.replace(/#.*/, "") },
    redirected: { value: redirected },
  });
}

function bodyOf(reply: IncomingMessage, signal: AbortSignal | null): ReadableStream<Uint8Array> {
  let isCancelled = false;
  return new ReadableStream({
    start(controller) {
      reply.on("data", (bytes: Buffer) => isCancelled || controller.enqueue(new Uint8Array(bytes)));
      reply.on("end", () => isCancelled || controller.close());
      reply.on("error", (error) =>
        controller.error(signal?.aborted ? signal.reason : failed(error, "terminated")),
      );
    },
    cancel() {
      isCancelled = true;
      reply.destroy();
    },
  });
}

/** The error of a failed fetch. Where `node:http` says that the socket hung up, undici has a code of its own. */
function failed(error: NodeJS.ErrnoException, message = "fetch failed"): TypeError {
  const isClosed = error.code === "ECONNRESET" && error.syscall === undefined;
  const cause = isClosed ? coded("other side closed", "UND_ERR_SOCKET") : error;
  return new TypeError(message, { cause });
}

function coded(message: string, code: string): Error {
  return Object.assign(new Error(message), { code });
}
