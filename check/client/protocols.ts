import { type IncomingHttpHeaders, request } from "node:http";
import type { Socket } from "node:net";
import { follows, type Scenario } from "../../sim/scenario/index.js";

/** What came of one request. */
export interface Reply {
  /** `missing`: the server has no such key. `busy`: it asks for patience. `closed`: nobody listens. */
  readonly outcome: "ok" | "missing" | "error" | "busy" | "closed" | "silent";
  /** The status and the body, or why there are none. */
  readonly text: string;
  /** Where the server sends the client, as a URL that may be relative. */
  readonly location?: string | undefined;
  readonly headers?: IncomingHttpHeaders;
  /** The reply went on beyond `REPLY_BYTES_MAX`. */
  readonly isCut?: boolean;
  /** The server has not taken the connection. */
  readonly isUnconnected?: boolean;
}

export const TIMEOUT_MS = 5000;
export const SILENCE: Reply = { outcome: "silent", text: `no reply within ${TIMEOUT_MS / 1000} s` };
export const REPLY_BYTES_MAX = 64 * 2 ** 20;

/** Whether a reply has a value. It is a new word, so no format needs to be parsed. */
export const shows = ({ outcome, text }: Reply, value: string): boolean =>
  outcome === "ok" && (text.includes(value) || text.includes(btoa(value)));

/** Whether the server asks for a login. */
export const isDenial = ({ text }: Reply): boolean => /^(?:40[13]|-NOAUTH) /.test(text);

/** Whether the server finds the client too fast. Some say so with another status than 429, in a short text. */
export const isRateLimit = ({ text }: Reply): boolean =>
  /^429 |^.{0,200}(?:rate.?limit(?:ed| exceeded| reached)|too.many.requests)/is.test(text);

/** Whether a reply to a read may lack a value that the service has, whatever its outcome. */
export const isEvasive = (reply: Reply): boolean =>
  reply.isCut === true || isRateLimit(reply) || /^-(?:ASK|MASTERDOWN) /.test(reply.text);

/** The first bytes of other protocols, in hex: SETTINGS or GOAWAY on stream 0 (RFC 9113, 4.1), and an alert (RFC 8446, 5.1). */
export const FOREIGN: ReadonlyMap<string, RegExp> = new Map([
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
    const [text = message] = [...FOREIGN].find(([, pattern]) => pattern.test(start)) ?? [];
    done({ outcome: "silent", text });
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
    let text = `${status} `;
    let isCut = false;
    response.on("error", fail).on("data", (bytes) => {
      // The rest is still read, so that the server sees an ordinary client.
      isCut = text.length >= REPLY_BYTES_MAX;
      if (!isCut) text += bytes;
    });
    response.on("end", () =>
      done({ outcome: outcomeOf(status), text, location, isCut, headers: response.headers }),
    );
  });
  sent.on("error", fail).end(body);
}

const FORM = "application/x-www-form-urlencoded";
/** Such as `note[text]=a` or `tags[]=a`. A browser escapes the brackets. */
const FORM_WITH_BRACKETS = /^[\w.-]+(?:(?:\[|%5B)[\w.{}-]*(?:\]|%5D))+=\S*$/i;

export type Rules = Pick<Scenario, "programRules">;

export const isFormWithBrackets = (body: string, rules: Rules): boolean =>
  follows(rules, "forms-with-brackets") && FORM_WITH_BRACKETS.test(body);

/** The headers of a request under these rules. @param headerLines - such as `Accept: text/html` */
export function headersFor(
  line: string,
  headerLines: readonly string[],
  rules: Rules,
): Record<string, string> {
  const sent = follows(rules, "asks-for-plain-replies")
    ? headerLines.filter((header) => !/^accept-encoding:/i.test(header))
    : headerLines;
  const isForm = isFormWithBrackets(splitRequest(line)?.body ?? "", rules);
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
      return done({ outcome: "busy", text: `${reply.text} (in the setup)` });
    socket.removeAllListeners("data");
    sendAfterSetup(socket, rest, line, done);
  });
}

function sendCommand(socket: Socket, line: string, done: (reply: Reply) => void): void {
  const words = line.trim().split(/\s+/);
  let text = "";
  socket.on("end", () => done({ outcome: "silent", text: "the connection was closed" }));
  socket.on("data", (bytes) => {
    if (text.length >= REPLY_BYTES_MAX) return done({ outcome: "ok", text, isCut: true });
    text += bytes.toString("latin1");
    if (endOfValue(text, 0) > text.length) return;
    const moved = /^-(?:MOVED \d+|TRY) (\S*):(\d+)/.exec(text);
    if (moved !== null)
      done({ outcome: "busy", text, location: `//${moved[1] || "localhost"}:${moved[2]}` });
    else if (/^-(?:LOADING|BUSY|TRYAGAIN|CLUSTERDOWN)/.test(text)) done({ outcome: "busy", text });
    else if (/^(?:[$*]-1|_)/.test(text)) done({ outcome: "missing", text });
    else done({ outcome: /^[+:$*]/.test(text) ? "ok" : "error", text });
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
