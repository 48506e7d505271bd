import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";

/**
 * Which web pages may use an HTTP server on loopback. A browser lets any page send requests to 127.0.0.1, so without a
 * check every page that a developer visits could change a simulated cluster. Programs other than browsers are not
 * affected: they send neither `Origin` nor `Sec-Fetch-Site`.
 */
export interface HttpAccess {
  /** Origins of web pages that may send requests, such as `http://localhost:3000`; `*`: all. Default: none. */
  readonly origins?: readonly string[];
  /**
   * Host names that clients may use for the server; `*`: all. IP addresses, `localhost` and names without a dot are
   * always accepted, because no public domain (DNS rebinding) can have them.
   */
  readonly hosts?: readonly string[];
}

/** A refused request: its HTTP status and the text of the response. */
export interface AccessRefusal {
  readonly status: 403 | 421;
  readonly text: string;
}

/**
 * Checks a request; null if it is accepted.
 *
 * @param host - the requested host, with or without a port
 * @param isRead - the request changes nothing
 */
export function refusalOf(
  { origins = [], hosts = [] }: HttpAccess,
  request: IncomingMessage,
  host: string,
  isRead: boolean,
): AccessRefusal | null {
  if (origins.includes("*")) return null;
  const name = hostName(host);
  if (!isLocalName(name) && !hosts.includes("*") && !hosts.includes(name)) {
    const text = `refused a request to host "${name}", to prevent DNS rebinding attacks`;
    return { status: 421, text: `${text}; allow it with --host-whitelist ${name}` };
  }
  const { origin, "sec-fetch-site": site } = request.headers;
  if (origin !== undefined) {
    if (origins.includes(origin) || origin === `http://${host}`) return null;
    const text = `refused a request of a web page from ${origin}`;
    return { status: 403, text: `${text}; allow it with --cors ${origin}` };
  }
  // A page can send some requests without Origin, to load an image for example. It cannot read the response.
  if (isRead || site === undefined || site === "same-origin" || site === "none") return null;
  return { status: 403, text: "refused a request of a web page from another origin; see --cors" };
}

/** The CORS headers that etcd adds to a response; empty for a page that may not read it. */
export function corsHeaders(
  { origins = [] }: HttpAccess,
  { headers: { origin } }: IncomingMessage,
): Readonly<Record<string, string>> {
  const allowed = origins.includes("*") ? "*" : origins.find((one) => one === origin);
  if (allowed === undefined) return {};
  return {
    "Access-Control-Allow-Headers": "accept, content-type, authorization",
    "Access-Control-Allow-Methods": "POST, GET, OPTIONS, PUT, DELETE",
    "Access-Control-Allow-Origin": allowed,
  };
}

function hostName(host: string): string {
  return host
    .replace(/:\d*$/, "")
    .replace(/^\[(.*)\]$/, "$1")
    .toLowerCase();
}

function isLocalName(name: string): boolean {
  return isIP(name) !== 0 || !name.includes(".") || name.endsWith(".localhost");
}
