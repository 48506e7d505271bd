import { type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import { connect } from "node:net";
import type { Server } from "../../../client/index.js";
import { outcomeOf, REPLY_BYTES_MAX, type Reply } from "../../../client/index.js";

/** An HTTP request, as a command has sent it. */
export interface Call {
  readonly server: Server;
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

const TIMEOUT_MS = 30_000;

/** As `--write` takes it. It has no headers, because those have the logins. */
export const lineOf = ({ method, url, body }: Call): string =>
  `${method} ${url} ${body.toString().replace(/\s*\n\s*/g, " ")}`.trimEnd();

/** Sends it on a new connection. @param passOn - gets the reply as it begins. The call then has no timeout */
export function sendCall(
  { server, method, url, headers, body }: Call,
  passOn?: (reply: IncomingMessage) => void,
  timeoutMs: number = TIMEOUT_MS,
): Promise<Reply> {
  return new Promise((resolve) => {
    const socket = connect(server.port, server.host);
    const done = (reply: Reply): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(reply);
    };
    const fail = ({ code, message }: NodeJS.ErrnoException): void =>
      done({ outcome: code === "ECONNREFUSED" ? "closed" : "silent", body: code ?? message });
    const timer = passOn
      ? undefined
      : setTimeout(() => fail(new Error(`no reply within ${timeoutMs / 1000} s`)), timeoutMs);
    const length = body.length > 0 ? { "content-length": body.length } : {};
    const options = { method, path: url, headers: { ...headers, ...length } };
    const sent = request({ ...options, createConnection: () => socket }, (reply) => {
      const { statusCode: status = 0 } = reply;
      const parts: Buffer[] = [];
      let size = 0;
      passOn?.(reply);
      reply.on("error", fail).on("data", (part: Buffer) => {
        size += part.length;
        if (size < REPLY_BYTES_MAX) parts.push(part);
      });
      reply.on("end", () => {
        const received = Buffer.concat(parts).toString();
        done({ outcome: outcomeOf(status), status, body: received, headers: reply.headers });
      });
    });
    sent.on("error", fail).end(body);
  });
}
