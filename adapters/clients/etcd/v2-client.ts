import {
  type ClientRequest,
  type ClientRequestArgs,
  Agent as HttpAgent,
  request as httpRequest,
} from "node:http";
import { Agent as HttpsAgent, request as httpsRequest } from "node:https";
import type { Micros } from "../../../core/kernel/index.js";
import type { EtcdReply, V2Request } from "../../../core/models/etcd/index.js";
import { type Connect, overStream } from "../ssh/index.js";
import { readV2, v2Http } from "./v2-render.js";
import type { Credentials, TlsFiles } from "./v3-client.js";

/** How `EtcdV2Client` connects. */
export interface EtcdV2Options {
  /** `http://host:port` or `https://host:port`, tried in turn. */
  readonly endpoints: readonly string[];
  readonly tls?: TlsFiles;
  /** Sent with each request (HTTP basic authentication). */
  readonly user?: Credentials;
  /** Opens connections to the endpoints, through an SSH tunnel for example. Default: direct TCP. */
  readonly connect?: Connect;
}

/** A call in progress. */
export interface V2Call {
  /** Cancels the call: its callback is not called. */
  cancel(): void;
}

/** Largest response that is read; a larger one counts as a closed connection. */
const BODY_BYTES_MAX = 64 << 20;

/** Errors of connections that were never made: nothing was sent, so the next endpoint can be tried. */
const NEVER_SENT = new Set(["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH", "ENOTFOUND"]);

/**
 * A client of etcd's v2 keys API over HTTP. It uses the endpoint that last replied. If that refuses the
 * connection, it tries the next. A request that was sent is never retried, because the member may have
 * applied it.
 */
export class EtcdV2Client {
  readonly #endpoints: readonly URL[];
  readonly #tls: TlsFiles;
  readonly #authorization: { readonly authorization?: string };
  readonly #connect: Connect | undefined;
  readonly #agents: { readonly http: HttpAgent; readonly https: HttpsAgent };
  #current = 0;
  #cluster = "";

  constructor({ endpoints, tls = {}, user, connect }: EtcdV2Options) {
    if (endpoints.length === 0) throw new RangeError("at least one endpoint");
    this.#endpoints = endpoints.map((endpoint) => new URL(endpoint));
    this.#tls = tls;
    this.#connect = connect;
    const basic = Buffer.from(`${user?.name}:${user?.password}`).toString("base64");
    this.#authorization = user === undefined ? {} : { authorization: `Basic ${basic}` };
    // A watch keeps its connection open; TCP keepalive detects a dead peer.
    const keep = { keepAlive: true, keepAliveMsecs: 5_000 };
    this.#agents = { http: new HttpAgent(keep), https: new HttpsAgent(keep) };
  }

  /** The endpoint used by the next call. */
  get endpoint(): string {
    return this.#endpoints[this.#current]?.origin ?? "";
  }

  /** Id of the cluster that replied last, in hex; "" before a reply. */
  get cluster(): string {
    return this.#cluster;
  }

  /**
   * Sends one request. `replied` is called once, unless the call is cancelled.
   *
   * @param timeout - for the whole call, µs; null: no timeout, for watches
   */
  call(request: V2Request, timeout: Micros | null, replied: (reply: EtcdReply) => void): V2Call {
    let over = false;
    let current: ClientRequest | null = null;
    const end = (reply: EtcdReply | null): void => {
      if (over) return;
      over = true;
      clearTimeout(timer);
      current?.destroy();
      if (reply !== null) replied(reply);
    };
    const timer =
      timeout === null
        ? undefined
        : setTimeout(
            () => {
              this.#leave();
              end({ ok: false, unreachable: "timeout" });
            },
            Math.ceil(timeout / 1_000),
          );
    const attempt = (tried: number): void => {
      current = this.#send(request, (reply, again) => {
        if (over) return;
        if (reply.ok || !("unreachable" in reply)) return end(reply);
        this.#leave();
        if (again && tried < this.#endpoints.length) attempt(tried + 1);
        else end(reply);
      });
    };
    attempt(1);
    return { cancel: () => end(null) };
  }

  /** Like `call`, but returns a promise. It never rejects. */
  ask(request: V2Request, timeout: Micros): Promise<EtcdReply> {
    return new Promise((resolve) => {
      this.call(request, timeout, resolve);
    });
  }

  close(): void {
    this.#agents.http.destroy();
    this.#agents.https.destroy();
  }

  #leave(): void {
    this.#current = (this.#current + 1) % this.#endpoints.length;
  }

  #way(
    { protocol, hostname, port }: URL,
    agent: HttpAgent,
  ): Pick<ClientRequestArgs, "agent" | "createConnection"> {
    const connect = this.#connect;
    if (connect === undefined) return { agent };
    const isTls = protocol === "https:";
    const number = Number(port || (isTls ? "443" : "80"));
    const tls = isTls ? { ...this.#tls, servername: hostname } : null;
    return { createConnection: overStream(() => connect(hostname, number), tls) };
  }

  #send(request: V2Request, onReply: (reply: EtcdReply, again: boolean) => void): ClientRequest {
    const { method, path, form } = v2Http(request);
    const endpoint = this.#endpoints[this.#current];
    if (endpoint === undefined) throw new RangeError("no endpoint");
    const headers = { ...this.#authorization, ...(form === "" ? {} : FORM) };
    const to = { method, path, headers, hostname: endpoint.hostname, port: endpoint.port };
    const sent =
      endpoint.protocol === "https:"
        ? httpsRequest({ ...to, ...this.#tls, ...this.#way(endpoint, this.#agents.https) })
        : httpRequest({ ...to, ...this.#way(endpoint, this.#agents.http) });
    sent.on("error", (error: NodeJS.ErrnoException) => {
      const refused = NEVER_SENT.has(error.code ?? "");
      onReply({ ok: false, unreachable: refused ? "refused" : "closed" }, refused);
    });
    sent.on("response", (response) => {
      const cluster = response.headers["x-etcd-cluster-id"];
      if (typeof cluster === "string") this.#cluster = cluster;
      const chunks: Buffer[] = [];
      let size = 0;
      const closed = (): void => onReply({ ok: false, unreachable: "closed" }, false);
      response.on("data", (chunk: Buffer) => {
        size += chunk.length;
        if (size > BODY_BYTES_MAX) sent.destroy(new Error("the reply is too large"));
        else chunks.push(chunk);
      });
      response.on("aborted", closed);
      response.on("error", closed);
      response.on("end", () => {
        const index = response.headers["x-etcd-index"];
        const body = Buffer.concat(chunks).toString("utf8");
        onReply(
          readV2(response.statusCode ?? 0, typeof index === "string" ? index : null, body),
          false,
        );
      });
    });
    sent.end(form);
    return sent;
  }
}

const FORM = { "content-type": "application/x-www-form-urlencoded" };
