import { type IncomingHttpHeaders, request } from "node:http";
import type { Socket } from "node:net";
import { inspect } from "node:util";

/** What came of one request. */
export interface Reply {
  /** `missing`: the server has no such key. `busy`: it asks for patience. `closed`: nobody listens. */
  readonly outcome: "ok" | "missing" | "error" | "busy" | "closed" | "silent";
  /** The status of HTTP. Absent for Redis, for a call of a module, and if no reply has come. */
  readonly status?: number;
  /** Without a status: the raw reply of Redis, the result of a module's call, or why no reply has come. */
  readonly body: string;
  /** Where the server sends the client, as a URL that may be relative. */
  readonly location?: string | undefined;
  readonly headers?: IncomingHttpHeaders;
  /** The reply went on beyond `REPLY_BYTES_MAX`. */
  readonly isCut?: boolean;
  /** The server has not taken the connection. */
  readonly isUnconnected?: boolean;
}

export const TIMEOUT_MS = 5000;
export const SILENCE: Reply = { outcome: "silent", body: `no reply within ${TIMEOUT_MS / 1000} s` };
export const REPLY_BYTES_MAX = 64 * 2 ** 20;

/** The whole reply as people read it, such as `404 not found`. */
export const replyText = ({ status, body }: Pick<Reply, "status" | "body">): string =>
  status === undefined ? body : `${status} ${body}`;

/** A reply that did not come over HTTP. If it begins like `404 not found`, as a module's result may, that is its status. */
export function replyFromText(outcome: Reply["outcome"], text: string): Reply {
  if (!/^\d{3} /.test(text)) return { outcome, body: text };
  return { outcome, status: Number(text.slice(0, 3)), body: text.slice(4) };
}

export const isTimeout = ({ status, body }: Reply): boolean =>
  status === undefined && body === SILENCE.body;

export const hasStatus = ({ status }: Reply, ...statuses: readonly number[]): boolean =>
  status !== undefined && statuses.includes(status);

/** Both ends are included. */
export const hasStatusBetween = ({ status }: Reply, lowest: number, highest: number): boolean =>
  status !== undefined && status >= lowest && status <= highest;

/** Whether the server sends a browser to another page, as after a form or for a login. */
export const leadsToPage = (reply: Reply): boolean => hasStatus(reply, 302, 303);

/** Where a server sends a browser after a form. */
export const nextPageOf = (reply: Reply): string | undefined =>
  leadsToPage(reply) ? reply.headers?.location : undefined;

/** Whether the application itself has replied over HTTP. A proxy replies with 502, 503 or 504 while the application is down. */
export const isFromApplication = (reply: Reply): boolean =>
  reply.status !== undefined && !hasStatus(reply, 502, 503, 504);

/** Whether a reply of HTTP begins like a JSON object. */
export const hasJsonObject = ({ status, body }: Reply): boolean =>
  status !== undefined && /^\s*\{/.test(body);

/** Whether a reply has a value. It is a new word, so no format needs to be parsed. */
export const shows = ({ outcome, body }: Reply, value: string): boolean =>
  outcome === "ok" && (body.includes(value) || body.includes(btoa(value)));

/** Whether the server asks for a login. */
export const isDenial = (reply: Reply): boolean =>
  hasStatus(reply, 401, 403) || isRedisError(reply, "NOAUTH");

const isRedisError = ({ status, body }: Reply, code: string): boolean =>
  status === undefined && body.startsWith(`-${code} `);

/** Whether the server finds the client too fast. Some say so with another status than 429, in a short text. */
export function isRateLimit(reply: Reply): boolean {
  if (reply.status === 429) return true;
  const beginning = replyText({ ...reply, body: reply.body.slice(0, 300) });
  return /^.{0,200}(?:rate.?limit(?:ed| exceeded| reached)|too.many.requests)/is.test(beginning);
}

/** Whether a reply to a read may lack a value that the service has, whatever its outcome. */
export const isEvasive = (reply: Reply): boolean =>
  reply.isCut === true ||
  isRateLimit(reply) ||
  isRedisError(reply, "ASK") ||
  isRedisError(reply, "MASTERDOWN");

/** Whether the server has replied in one of the `FOREIGN` protocols. */
export const isForeign = ({ status, body }: Reply): boolean =>
  status === undefined && FOREIGN.has(body);

/** Whether a command of Redis has reached a server that speaks HTTP. */
export const isHttpInsteadOfRedis = ({ status, body }: Reply): boolean =>
  status === undefined && body.startsWith("HTTP/1.");

/** The first bytes of other protocols, in hex: SETTINGS or GOAWAY on stream 0 (RFC 9113, 4.1), and an alert (RFC 8446, 5.1). */
const FOREIGN: ReadonlyMap<string, RegExp> = new Map([
  ["a reply in HTTP/2, as from gRPC", /^00.{4}0[47]0{10}/],
  ["a reply in TLS", /^15030/],
]);

const HTTP_REQUEST = /^([A-Za-z]+) +(\/\S*) *(.*)$/s;

/** Null for a command of Redis. */
export function splitRequest(line: string): { method: string; path: string; body: string } | null {
  const [, method, path = "", body = ""] = HTTP_REQUEST.exec(line) ?? [];
  return method === undefined ? null : { method, path, body };
}

/** The request with the path of a redirect. */
export const withPath = (line: string, path: string): string =>
  line.replace(HTTP_REQUEST, (_, method, __, body) => `${method} ${path} ${body}`);

/** Sends a line such as `PUT /a b` over HTTP, and one without a path as a command of Redis, after those of `setup`. */
export function send(
  socket: Socket,
  line: string,
  headers: Readonly<Record<string, string>>,
  setup: readonly string[],
  done: (reply: Reply) => void,
): void {
  const parts = splitRequest(line);
  if (parts === null) {
    sendAfterSetup(socket, setup, line, done);
    return;
  }
  const { method, path, body } = parts;
  const content =
    body === "" ? {} : { "content-type": typeOf(body), "content-length": Buffer.byteLength(body) };
  const fail = ({ message, rawPacket }: Error & { rawPacket?: Buffer }): void => {
    const start = rawPacket?.toString("hex", 0, 9) ?? "";
    const [reason = message] = [...FOREIGN].find(([, pattern]) => pattern.test(start)) ?? [];
    done({ outcome: "silent", body: reason });
  };
  const options = {
    method,
    path: path.replace(/[^!-~]+/g, encodeURI),
    headers: { ...content, ...headers },
  };
  const sent = request({ ...options, createConnection: () => socket }, (response) => {
    const { statusCode: status = 0 } = response;
    // After other redirects a client would turn a write into a GET, whose success confirms nothing.
    const isFollowed =
      status === 307 || status === 308 || (sent.method === "GET" && status >= 301 && status <= 303);
    const location = isFollowed ? response.headers.location : undefined;
    let received = "";
    let isCut = false;
    response.on("error", fail).on("data", (bytes) => {
      // The rest is still read, so that the server sees an ordinary client.
      isCut = replyText({ status, body: received }).length >= REPLY_BYTES_MAX;
      if (!isCut) received += bytes;
    });
    response.on("end", () =>
      done({
        outcome: outcomeOf(status),
        status,
        body: received,
        location,
        isCut,
        headers: response.headers,
      }),
    );
  });
  sent.on("error", fail).end(body);
}

const FORM = "application/x-www-form-urlencoded";
/** Such as `note[text]=a` or `tags[]=a`. A browser escapes the brackets. */
const FORM_WITH_BRACKETS = /^[\w.-]+(?:(?:\[|%5B)[\w.{}-]*(?:\]|%5D))+=\S*$/i;

export const isFormWithBrackets = (body: string): boolean => FORM_WITH_BRACKETS.test(body);

/** The headers of a request. @param headerLines - such as `Accept: text/html` */
export function headersFor(line: string, headerLines: readonly string[]): Record<string, string> {
  // The client cannot read a compressed reply.
  const sent = headerLines.filter((header) => !/^accept-encoding:/i.test(header));
  const isForm = isFormWithBrackets(splitRequest(line)?.body ?? "");
  return {
    ...(isForm && { "content-type": FORM }),
    ...Object.fromEntries(sent.map((header) => header.split(/:\s*(.*)/s, 2))),
  };
}

/** The content type that a body looks like. */
export function typeOf(body: string): string {
  if (/^[{[]/.test(body)) return "application/json";
  return /^\w+=\S*$/.test(body) ? FORM : "text/plain";
}

export function outcomeOf(status: number): Reply["outcome"] {
  if (status < 300) return "ok";
  if (status === 404 || status === 410) return "missing";
  return status < 400 || [408, 429, 502, 503, 504].includes(status) ? "busy" : "error";
}

/** Each step waits for its reply, so that no request goes to the wrong database or user. Other refused steps are skipped. */
function sendAfterSetup(
  socket: Socket,
  [step, ...rest]: readonly string[],
  line: string,
  done: (reply: Reply) => void,
): void {
  sendCommand(socket, step ?? line, (reply) => {
    if (step === undefined || reply.outcome === "silent") return done(reply);
    if (reply.outcome !== "ok" && /^(?:AUTH|HELLO|SELECT)\b/i.test(step))
      return done(replyFromText("busy", `${replyText(reply)} (in the setup)`));
    socket.removeAllListeners("data");
    sendAfterSetup(socket, rest, line, done);
  });
}

function sendCommand(socket: Socket, line: string, done: (reply: Reply) => void): void {
  const words = line.trim().split(/\s+/);
  let text = "";
  socket.on("end", () => done({ outcome: "silent", body: "the connection was closed" }));
  socket.on("data", (bytes) => {
    if (text.length >= REPLY_BYTES_MAX) return done({ outcome: "ok", body: text, isCut: true });
    text += bytes.toString("latin1");
    if (endOfValue(text, 0) > text.length) return;
    const moved = /^-(?:MOVED \d+|TRY) (\S*):(\d+)/.exec(text);
    if (moved !== null)
      done({ outcome: "busy", body: text, location: `//${moved[1] || "localhost"}:${moved[2]}` });
    else if (/^-(?:LOADING|BUSY|TRYAGAIN|CLUSTERDOWN)/.test(text))
      done({ outcome: "busy", body: text });
    else if (/^(?:[$*]-1|_)/.test(text)) done({ outcome: "missing", body: text });
    else done(replyFromText(/^[+:$*]/.test(text) ? "ok" : "error", text));
  });
  socket.write(
    `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join("")}`,
  );
}

/** Where the value of RESP2 ends that begins at `from`; beyond the text if it is incomplete. */
function endOfValue(text: string, from: number): number {
  const lineEnd = text.indexOf("\r\n", from);
  if (lineEnd < 0) return Infinity;
  const size = Number(text.slice(from + 1, lineEnd));
  let end = lineEnd + 2;
  if (text[from] === "$" && size >= 0) return end + size + 2;
  for (let i = 0; text[from] === "*" && i < size && end <= text.length; i++)
    end = endOfValue(text, end);
  return end;
}

export const describeError = (error: unknown): string =>
  error instanceof Error ? `${error.name}: ${error.message}` : inspect(error);
