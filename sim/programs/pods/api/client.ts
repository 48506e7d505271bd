/** Orrery's own client of the real API. It runs on one host, so whatever cuts that host off also cuts off the client. */

import {
  MINUTE,
  type Micros,
  type NodeIndex,
  parseJson,
  SECOND,
} from "../../../../core/kernel/index.js";
import { connectStream } from "../../net/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import type { ApiObject, ApiReply } from "./kinds.js";
import { keyOf } from "./objects.js";
import { PROXY_PORT } from "./server.js";

export interface ApiRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly body?: object | undefined;
  /** Whether a PATCH merges lists by their keys. Only the kinds of Kubernetes itself have those. */
  readonly isStrategic?: true;
  /** Returns true to send it again after a pause. Without this, that is done after each error of the server. */
  readonly onReply?: (status: number, reply: ApiReply) => boolean | undefined;
}

const RETRY: Micros = SECOND / 2;
/** A kubelet waits so long for the reply to its heartbeat, and then closes all its connections. */
const TIMEOUT_OF_NODES: Micros = 10 * SECOND;
/** On the API's own host, only a webhook can be slow. */
const TIMEOUT_OF_HOST: Micros = 2 * MINUTE;

/** A line of a watch. After an error, its object is a `Status`, which has no name. */
interface WatchEvent {
  readonly type: string;
  readonly object?: ApiObject;
}

/** `object` is undefined after a deletion, and `former` for a new one. */
type OnChange<Item> = (object: Item | undefined, former: Item | undefined) => void;

/** The objects of a collection, as a client last saw them. */
export class Mirror<Item extends ApiObject> {
  /** Whether it has been listed since its client last connected. */
  isSynced = false;
  readonly #objects = new Map<string, Item>();

  constructor(
    readonly path: string,
    private readonly onChange: OnChange<Item>,
  ) {}

  get all(): Item[] {
    return [...this.#objects.values()];
  }

  get(namespace: string, name: string): Item | undefined {
    return this.#objects.get(`${namespace}/${name}`);
  }

  /** What has been deleted while no watch was open shows only by its absence. */
  listed(objects: readonly Item[]): void {
    const keys = new Set(objects.map(keyOf));
    for (const [key, object] of this.#objects) if (!keys.has(key)) this.changed("DELETED", object);
    for (const object of objects) this.changed("ADDED", object);
    this.isSynced = true;
  }

  changed(type: string, object: Item): void {
    const former = this.#objects.get(keyOf(object));
    if (type === "DELETED") this.#objects.delete(keyOf(object));
    else this.#objects.set(keyOf(object), object);
    this.onChange(type === "DELETED" ? undefined : object, former);
  }
}

/** The path of a mirror decides which kind it gets. */
type Followed = Pick<Mirror<ApiObject>, "path" | "isSynced" | "listed" | "changed">;

export class ApiClient {
  /** Whether the server has answered since the last loss of a connection. */
  isConnected = false;
  /** The first is under way. One at a time keeps their order. */
  readonly #queue: ApiRequest[] = [];
  readonly #mirrors: Followed[] = [];
  /** Closes each open connection. */
  readonly #closers = new Set<() => void>();
  /** Counts the losses of its connections, so that what belongs to an earlier one is dropped. */
  #epoch = 0;

  /** @param onConnect - is called each time that the server is ready, before any waiting request is sent */
  constructor(
    private readonly run: ProgramRun,
    private readonly node: NodeIndex,
    private readonly server: NodeIndex,
    private readonly onConnect: () => void = () => {},
  ) {}

  /** Call it after each boot of its host. It keeps trying while the server starts. */
  connect(): void {
    this.disconnect();
    const ask = (): void =>
      this.#exchange({ method: "GET", path: "/readyz" }, undefined, (status) => {
        if (status !== 200) return this.#later(ask);
        this.onConnect();
        this.isConnected = true;
        for (const mirror of this.#mirrors) this.#list(mirror);
        this.#sendNext();
      });
    this.#later(ask);
  }

  /** Call it when its host goes down. Requests wait for the next connection. */
  disconnect(): void {
    this.isConnected = false;
    this.#epoch++;
    this.#closers.clear();
    for (const mirror of this.#mirrors) mirror.isSynced = false;
  }

  /** Forgets the requests that wait, as a reboot does. */
  dropRequests(): void {
    this.#queue.length = 0;
  }

  send(request: ApiRequest): void {
    if (this.#queue.push(request) === 1) this.#sendNext();
  }

  /** Follows a collection. That of a custom resource need not be served yet. */
  mirror<Item extends ApiObject>(path: string, onChange: OnChange<Item>): Mirror<Item> {
    const mirror = new Mirror(path, onChange);
    this.#mirrors.push(mirror);
    return mirror;
  }

  #later(task: () => void, delay: Micros = RETRY): void {
    const epoch = this.#epoch;
    this.run.daemon(this.node).enter(() => epoch === this.#epoch && task(), this.run.at + delay);
  }

  #sendNext(): void {
    const [request] = this.#queue;
    if (!this.isConnected || request === undefined) return;
    this.#ask(request, (status, reply) => {
      const repeats =
        status === 0 || (request.onReply ? request.onReply(status, reply) : status >= 500);
      if (repeats) return this.#later(() => this.#sendNext());
      this.#queue.shift();
      this.#sendNext();
    });
  }

  #ask(request: ApiRequest, onReply: (status: number, reply: ApiReply) => void): void {
    let reply: ApiReply | undefined;
    const onLine = (line: string): void => {
      reply ??= parseJson(line) as ApiReply | undefined;
    };
    // The proxy answers with a plain text while the server is away.
    this.#exchange(request, onLine, (status) =>
      onReply(reply === undefined ? 0 : status, reply ?? {}),
    );
  }

  #list(mirror: Followed): void {
    const again = (): void => this.#later(() => this.#list(mirror), 2 * RETRY);
    this.#ask({ method: "GET", path: mirror.path }, (status, reply) => {
      if (status !== 200) return again();
      mirror.listed(reply.items ?? []);
      const query = `watch=1&resourceVersion=${reply.metadata?.resourceVersion}`;
      const path = `${mirror.path}${mirror.path.includes("?") ? "&" : "?"}${query}`;
      const onLine = (line: string): void => {
        const { type = "", object } = (parseJson(line) ?? {}) as WatchEvent;
        if (object?.metadata?.name !== undefined) mirror.changed(type, object);
      };
      this.#exchange({ method: "GET", path }, onLine, again, true);
    });
  }

  /** With HTTP/1.0, a reply has no chunks, and ends with its connection. The status is 0 if there was no reply. */
  #exchange(
    { method, path, body, isStrategic }: ApiRequest,
    onLine: ((line: string) => void) | undefined,
    onEnd: (status: number) => void,
    isWatch = false,
  ): void {
    const { run, node, server } = this;
    const epoch = this.#epoch;
    const content = body === undefined ? "" : JSON.stringify(body);
    const type = method === "PATCH" ? `${isStrategic ? "strategic-" : ""}merge-patch+json` : "json";
    const head = `${method} ${path} HTTP/1.0\r\nHost: localhost\r\nUser-Agent: orrery\r\nContent-Type: application/${type}\r\nContent-Length: ${Buffer.byteLength(content)}`;
    const ip = run.simulation.scenario.hosts[server]?.address ?? "";
    let [status, unread] = [0, [] as Buffer[]];
    const open = (): void => {
      const close = (): void => stream.end.close();
      const end = (result: number): void => {
        if (this.#closers.delete(close)) onEnd(result);
      };
      const stream = connectStream(
        run.daemon(node),
        { node: server, ip, port: PROXY_PORT },
        {
          connected: () => stream.write(Buffer.from(`${head}\r\n\r\n${content}`)),
          received: (bytes) => {
            const length = bytes.lastIndexOf("\n") + 1;
            if (length === 0) return void unread.push(bytes);
            const lines = Buffer.concat([...unread, bytes.subarray(0, length)])
              .toString()
              .split("\n");
            unread = [bytes.subarray(length)];
            status ||= Number(/^HTTP\/1\.\d (\d+)/.exec(lines[0] ?? "")?.[1] ?? 0);
            for (const line of lines)
              if (line.startsWith("{") && epoch === this.#epoch) onLine?.(line);
          },
          ended() {
            close();
            end(status);
          },
          failed: () => end(0),
        },
      );
      this.#closers.add(close);
      if (isWatch) return;
      const timeout = node === server ? TIMEOUT_OF_HOST : TIMEOUT_OF_NODES;
      this.#later(() => this.#closers.has(close) && this.#reconnect(), timeout);
    };
    this.#later(open, 0);
  }

  /** The watches have no traffic of their own that would show that they are dead. */
  #reconnect(): void {
    for (const close of this.#closers) close();
    this.connect();
  }
}
