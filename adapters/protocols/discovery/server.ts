import type { V2Request } from "../../../core/models/etcd/index.js";
import {
  cleanPath,
  type Exchange,
  escapePath,
  type HttpServerOptions,
  HttpService,
  readTarget,
  type V2Port,
  v2KeysOf,
  type WantedPort,
} from "../etcd/index.js";
import type { Registry } from "./local.js";

/** Redirect target of `GET /`. */
const HOME = "https://coreos.com/docs/cluster-management/setup/etcd-cluster-discovery/";

const TOKEN = /^\/[a-f0-9]{32}(\/[^/]*|\/_config\/size)?$/;

/**
 * HTTP server of the discovery service. `/new` creates a token; requests below `/TOKEN` are those of etcd's v2
 * keys API, long polls included. Source: coreos/discovery.etcd.io, http/http.go and handlers.
 */
export class DiscoveryServer extends HttpService {
  readonly #registry: Registry;
  readonly #ownUrls: boolean;

  /** @param ownUrls - new tokens get URLs with this port's address instead of the one that the registry returns */
  constructor(
    registry: Registry,
    wanted: WantedPort,
    ownUrls = false,
    options: HttpServerOptions = {},
  ) {
    super(wanted, {
      ...options,
      // GET /new creates a token.
      isRead: ({ method, url = "" }) => method === "GET" && readTarget(url)?.path !== "/new",
    });
    this.#registry = registry;
    this.#ownUrls = ownUrls;
  }

  protected route(exchange: Exchange, path: string): void | Promise<void> {
    const redirect = cleanPath(path);
    if (redirect !== null && path !== "*") {
      exchange.header("Location", `${escapePath(redirect)}${exchange.url.search}`);
      return exchange.end(301, "");
    }
    switch (path) {
      case "/":
        exchange.header("Location", HOME).header("Content-Type", "text/html; charset=utf-8");
        return exchange.end(301, `<a href="${HOME}">Moved Permanently</a>.\n\n`);
      case "/new":
        return this.#new(exchange);
      case "/health":
        return this.#health(exchange);
      case "/robots.txt":
        return text(exchange, "User-agent: *\nDisallow: /");
      default:
    }
    if (!TOKEN.test(path)) return exchange.notFound();
    if (!methodsOf(path).includes(exchange.method)) {
      // The service's version of Gorilla's router answers 404 for a wrong method.
      return exchange.notFound();
    }
    return v2KeysOf(storeOf(this.#registry), exchange, path);
  }

  /** Creates a token, with any method. A form in the body takes precedence over the query, as in Go. */
  async #new(exchange: Exchange): Promise<void> {
    const body = await exchange.body();
    const type = exchange.request.headers["content-type"] ?? "";
    const isForm = type.startsWith("application/x-www-form-urlencoded");
    const form = new URLSearchParams(isForm ? body?.toString("utf8") : "");
    const size = form.get("size") ?? exchange.url.searchParams.get("size");
    const reply = await new Promise<Parameters<Parameters<Registry["ask"]>[1]>[0]>((resolve) => {
      this.#registry.ask({ op: "new", size }, resolve);
    });
    if (reply.ok && "token" in reply) return text(exchange, this.#reachable(reply.token));
    const why = !reply.ok && "body" in reply ? reply.body.trimEnd() : "Unable to generate token";
    exchange.plainError(400, why);
  }

  #reachable(url: string): string {
    return this.#ownUrls ? `http://${this.address}${url.slice(url.lastIndexOf("/"))}` : url;
  }

  async #health(exchange: Exchange): Promise<void> {
    const reply = await new Promise<{ readonly ok: boolean }>((resolve) => {
      this.#registry.ask({ op: "health" }, resolve);
    });
    if (reply.ok) text(exchange, "OK");
    else exchange.plainError(400, "health failed to setupToken");
  }
}

function text(exchange: Exchange, body: string): void {
  exchange.header("Content-Type", "text/plain; charset=utf-8");
  exchange.end(200, body);
}

/** Allowed methods for a token, its size and the registration of a member. */
function methodsOf(path: string): readonly string[] {
  const [, , name = "", more] = path.split("/");
  if (name === "_config" && more !== undefined) return ["GET"];
  return name === "" ? ["GET", "PUT"] : ["GET", "PUT", "DELETE"];
}

/** The registry as a store of the v2 API. It has no raft, so index and term are made up. */
function storeOf(registry: Registry): V2Port {
  return {
    clusterId: () => CLUSTER_ID,
    position: () => ({ index: registry.index(), raftIndex: registry.index(), raftTerm: 1 }),
    ask: (request, onReply) => {
      const known = registryRequest(request);
      if (known === null) throw new Error("POST was routed to the registry");
      return registry.ask(known, (reply) => {
        if ("action" in reply || "errorCode" in reply || "unreachable" in reply) onReply(reply);
        else onReply({ ok: false, unreachable: "closed" });
      });
    },
  };
}

/** An arbitrary value: clients of the service ignore it. */
const CLUSTER_ID = "7e27652122e8b2ae";

function registryRequest(request: V2Request): Exclude<V2Request, { readonly op: "post" }> | null {
  return request.op === "post" ? null : request;
}
