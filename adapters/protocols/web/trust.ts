import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import type { Identity } from "../../../core/dashboard/index.js";
import { HttpProblem } from "./problem.js";
import { proxyUser, type TrustedProxy } from "./proxy.js";
import type { Tokens } from "./tokens.js";

/** Whom a server believes. */
export interface Trust {
  readonly tokens: Tokens;
  readonly proxy?: TrustedProxy | undefined;
  /** The address under which clients reach the server, if it is not the one on which it listens. */
  readonly publicUrl?: URL | undefined;
}

export function isRead({ method }: IncomingMessage): boolean {
  return method === "GET" || method === "HEAD";
}

/**
 * Refuses a request to a name that a foreign site may have pointed at this server (DNS rebinding). No public domain can be an
 * IP address, `localhost` or a name without a dot.
 */
export function foreignName(
  { publicUrl }: Pick<Trust, "publicUrl">,
  request: IncomingMessage,
): HttpProblem | null {
  const name = (request.headers.host ?? "").replace(/:\d*$/, "").toLowerCase();
  const isLocal = !name.includes(".") || isIP(name) !== 0 || name.endsWith(".localhost");
  if (isLocal || name === publicUrl?.hostname) return null;
  const refused = `Refused a request to the host ${JSON.stringify(name)}, to prevent DNS rebinding.`;
  const advice =
    "Use the address that the server printed; behind a proxy, give update-service its --url.";
  return new HttpProblem(421, `${refused} ${advice}`);
}

/** Refuses a request that a browser sends for a page of another origin. Other programs send neither header. */
export function foreignOrigin(
  { publicUrl }: Pick<Trust, "publicUrl">,
  request: IncomingMessage,
): HttpProblem | null {
  const { origin, host, "sec-fetch-site": site } = request.headers;
  // Browsers only send Sec-Fetch-Site over HTTPS and on loopback. It stays true if a proxy changes the host.
  const isOwn =
    site !== undefined
      ? site === "same-origin" || site === "none"
      : [undefined, publicUrl?.origin, `http://${host}`, `https://${host}`].includes(origin);
  return isOwn ? null : new HttpProblem(403, "Refused a request of a web page of another origin.");
}

/** Returns who has sent a request. @throws HttpProblem */
export function identify(trust: Trust, request: IncomingMessage): Identity {
  const token = /^Bearer +(\S+)$/i.exec(request.headers.authorization ?? "")?.[1];
  const owner = token === undefined ? null : trust.tokens.identify(token);
  if (owner !== null) return owner;
  // A proxy may pass on a token of its own.
  const user = trust.proxy === undefined ? null : proxyUser(trust.proxy, request);
  if (user === null) {
    const missing = 'This needs a token. Send it in the header "Authorization: Bearer TOKEN".';
    throw new HttpProblem(401, token === undefined ? missing : "The token is unknown or revoked.");
  }
  // A page in a browser on the proxy's machine could send the header too.
  const problem = foreignName(trust, request);
  if (problem !== null) throw problem;
  return user;
}

/** Refuses the kinds of bodies that a page of another origin can send without the server's consent. */
export function foreignBody({ method, headers }: IncomingMessage): HttpProblem | null {
  const type = headers["content-type"] ?? "";
  const hasBody = Number(headers["content-length"]) > 0 || "transfer-encoding" in headers;
  // A form always has a type, even without fields. `curl -X POST` has none.
  const isForm = method === "POST" && type !== "";
  if (/^application\/json *(;|$)/i.test(type) || (!hasBody && !isForm)) return null;
  const found = type === "" ? "no content type" : `the content type ${JSON.stringify(type)}`;
  return new HttpProblem(415, `Found ${found}; expected "Content-Type: application/json".`);
}
