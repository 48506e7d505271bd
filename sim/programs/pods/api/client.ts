/** Orrery's own client of the real API. It runs on the API's host, and keeps trying while the server starts. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { connectStream, LOOPBACK } from "../../net/index.js";
import type { Process } from "../../runtime/index.js";
import { PROXY_PORT } from "./server.js";

// biome-ignore lint/suspicious/noExplicitAny: the API's objects are JSON, which the server has validated
export type ApiObject = any;

export interface ApiRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly body?: object | undefined;
  /** Returns true to send it again after a pause. An error of the server is always retried. */
  readonly onReply?: (status: number, reply: ApiObject) => boolean | undefined;
}

const RETRY: Micros = SECOND / 2;

function parsed(line: string): ApiObject {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

export class ApiClient {
  /** The first is under way. One at a time keeps their order. */
  readonly #queue: ApiRequest[] = [];
  readonly #watches = new Map<string, (type: string, object: ApiObject) => void>();
  /** Counts the boots of the host, whose connections end with it in silence. Null while it is down. */
  #boot: number | null = null;
  #boots = 0;

  constructor(private readonly owner: Process) {}

  /** Call it after each boot. @param onReady - is called once the server is ready, before any other request is sent */
  connect(onReady: () => void): void {
    const boot = ++this.#boots;
    const ask = (): void =>
      this.#exchange(boot, { method: "GET", path: "/readyz" }, undefined, (status) => {
        if (status !== 200) return this.#later(ask);
        this.#boot = boot;
        onReady();
        for (const path of this.#watches.keys()) this.#watch(boot, path);
        this.#sendNext();
      });
    this.#later(ask);
  }

  disconnect(): void {
    this.#boot = null;
    this.#boots++;
  }

  send(request: ApiRequest): void {
    if (this.#queue.push(request) === 1) this.#sendNext();
  }

  /** Tells of each object of a collection, and of each change. After a restart of the server it tells of all again. */
  watch(path: string, onChange: (type: string, object: ApiObject) => void): void {
    this.#watches.set(path, onChange);
  }

  #later(task: () => void): void {
    this.owner.enter(task, this.owner.run.at + RETRY);
  }

  #sendNext(): void {
    const [boot, [request]] = [this.#boot, this.#queue];
    if (boot === null || request === undefined) return;
    let reply: ApiObject;
    const onLine = (line: string): void => {
      reply ??= parsed(line);
    };
    this.#exchange(boot, request, onLine, (status) => {
      if (status === 0 || status >= 500 || request.onReply?.(status, reply) === true)
        return this.#later(() => boot === this.#boot && this.#sendNext());
      this.#queue.shift();
      this.#sendNext();
    });
  }

  #watch(boot: number, path: string): void {
    const onLine = (line: string): void => {
      const { type, object } = parsed(line) ?? {};
      if (object?.metadata?.name !== undefined) this.#watches.get(path)?.(type, object);
    };
    this.#exchange(boot, { method: "GET", path: `${path}?watch=1` }, onLine, () =>
      this.#later(() => this.#watch(boot, path)),
    );
  }

  /** With HTTP/1.0, a reply has no chunks, and ends with its connection. The status is 0 if there was no reply. */
  #exchange(
    boot: number,
    { method, path, body }: ApiRequest,
    onLine: ((line: string) => void) | undefined,
    onEnd: (status: number) => void,
  ): void {
    const { owner } = this;
    const isCurrent = (): boolean => boot === this.#boots;
    const content = body === undefined ? "" : JSON.stringify(body);
    const type = method === "PATCH" ? "merge-patch+json" : "json";
    const head = `${method} ${path} HTTP/1.0\r\nHost: localhost\r\nContent-Type: application/${type}\r\nContent-Length: ${Buffer.byteLength(content)}`;
    let [status, unread] = [0, Buffer.alloc(0)];
    const open = (): void => {
      const stream = connectStream(
        owner,
        { node: owner.node, ip: LOOPBACK, port: PROXY_PORT },
        {
          connected: () => stream.write(Buffer.from(`${head}\r\n\r\n${content}`)),
          received(bytes) {
            unread = Buffer.concat([unread, bytes]);
            const end = unread.lastIndexOf("\n") + 1;
            const lines = unread.toString("utf8", 0, end).split("\n");
            unread = unread.subarray(end);
            status ||= Number(/^HTTP\/1\.\d (\d+)/.exec(lines[0] ?? "")?.[1] ?? 0);
            for (const line of lines) if (line.startsWith("{") && isCurrent()) onLine?.(line);
          },
          ended() {
            stream.end.close();
            if (isCurrent()) onEnd(status);
          },
          failed: () => isCurrent() && onEnd(0),
        },
      );
    };
    owner.enter(() => isCurrent() && open());
  }
}
