/** Makes writes, reads and commands by calling the user's module, which brings its own driver. */
import { connect } from "node:net";
import { pathToFileURL } from "node:url";
import { Modules } from "../../sim/programs/node/process/index.js";
import type { SimulatedProcess } from "../../sim/programs/runtime/index.js";
import type { Access, ChangeKind, Entry, Exchange, Sender, Server } from "./exchange.js";
import {
  describeError,
  type Reply,
  replyFromText,
  replyText,
  SILENCE,
  TIMEOUT_MS,
} from "./protocols.js";
import { readEntry, Sessions, writeEntry } from "./transact/index.js";

type Operation = "write" | "read" | ChangeKind;

const COMMANDS = ["operate", "restore"] as const;
export type Command = (typeof COMMANDS)[number];

type Export = Operation | Command | "transact";

export class ClientModule implements Access {
  readonly hasReplies = false;
  #exports: Partial<Record<Export, (call: object) => unknown>> = {};
  readonly sessions: Sessions;

  constructor(private readonly client: Sender & { blameModule(problem: string): void }) {
    this.sessions = new Sessions(
      (server, fields) =>
        this.#exports.transact?.({
          ...addressOf(server),
          servers: client.servers.map(addressOf),
          // A helper that `write` shares with it may call this.
          servedBy: () => {},
          ...fields,
        }),
      (problem) => client.blameModule(problem),
    );
  }

  /** Runs the module. Returns what is wrong with it, or null. */
  async load(): Promise<string | null> {
    // Each process of a run is one, and only the engines need to know.
    const process = this.client.process as SimulatedProcess;
    const url = pathToFileURL(process.path).href;
    const loading = async (): Promise<Reply> => {
      const exports = Object((await new Modules(process.path, process).import(url, url)).namespace);
      const main = this.client.workload.onlyOperates ? ["operate"] : ["write", "transact"];
      const isDefault = main.some((name) => exports.default?.[name] !== undefined);
      this.#exports = isDefault ? exports.default : exports;
      return { outcome: "ok", body: "" };
    };
    const reply = await inTime(loading().catch(failureOf));
    if (reply.outcome !== "ok")
      return `did not load (${replyText(reply)}); connect only inside of its functions`;
    return this.#problemOfCommands() ?? this.#problemOfRequests();
  }

  #problemOfCommands(): string | null {
    const unfit = COMMANDS.find((name) => this.#exports[name] !== undefined && !this.has(name));
    return unfit === undefined ? null : `exports ${unfit}, which is not a function`;
  }

  #problemOfRequests(): string | null {
    if (this.client.workload.onlyOperates)
      return this.operates && !this.has("write") && !this.has("read")
        ? null
        : "must export the function operate, and neither write nor read, because the client has requests";
    if (this.client.workload.transactions && !this.has("transact"))
      return "must export the function transact, for the property isolated";
    if (this.#onlyTransacts || (this.has("write") && this.has("read"))) return null;
    return `must export the functions write and read${this.operates ? ", unless you add --write and --read" : ""}`;
  }

  get #onlyTransacts(): boolean {
    return this.has("transact") && !this.has("write") && !this.has("read");
  }

  /** Whether it has commands of an operator. */
  get operates(): boolean {
    return this.has("operate");
  }

  has(operation: Export): boolean {
    return typeof this.#exports[operation] === "function";
  }

  /** The body of a success is the string that the function has returned, if any. */
  async command(command: Command, server: Server, fields: object): Promise<Reply> {
    const controller = new AbortController();
    const calling = async (): Promise<Reply> => {
      const returned = await this.#exports[command]?.({
        ...addressOf(server),
        servers: this.client.servers.map(addressOf),
        // A helper that `write` shares with it may call this.
        servedBy: () => {},
        signal: controller.signal,
        ...fields,
      });
      return { outcome: "ok", body: typeof returned === "string" ? returned : "" };
    };
    const reply = await inTime(calling().catch(failureOf));
    if (reply !== SILENCE) return reply;
    controller.abort();
    return { ...reply, body: `no result within ${TIMEOUT_MS / 1000} s` };
  }

  write(server: Server, entry: Entry): Promise<Exchange> {
    return this.#call("write", server, entry);
  }

  read(server: Server, entry: Entry): Promise<Exchange> {
    return this.#call("read", server, entry);
  }

  change(kind: ChangeKind, write: Exchange): Promise<Exchange> {
    return this.#call(kind, write.server, write);
  }

  async #call(operation: Operation, server: Server, entry: Entry): Promise<Exchange> {
    const { client } = this;
    const { key, value } = entry;
    let { result } = entry;
    let servedBy: string | undefined;
    const calling = async (): Promise<Reply> => {
      const derived = operation === "read" ? readEntry : writeEntry;
      const call = this.#onlyTransacts
        ? () => derived(this.sessions, server, entry)
        : this.#exports[operation]?.bind(this.#exports);
      const returned = await call?.({
        ...addressOf(server),
        key,
        value,
        receipt: result,
        servers: client.servers.map(addressOf),
        servedBy: (host: string, port: number | string) => {
          servedBy = client.target(server, { location: `//${host}:${port}` })?.server.host;
        },
      });
      if (operation === "write") result = returned;
      // Each return confirms, so all must have one form.
      if (operation !== "read") return { outcome: "ok", body: "ok" };
      return replyFromText(returned == null ? "missing" : "ok", textOf(returned));
    };
    const reply = await inTime(
      calling().catch(
        async (error): Promise<Reply> => ({
          ...failureOf(error),
          ...((await isClosed(server)) && { outcome: "closed" }),
        }),
      ),
    );
    const hasValue = operation === "write" || operation === "update";
    const request = `${operation} ${key}${hasValue ? ` ${value}` : ""}`;
    return { ...reply, key, value, result, request, server, servedBy, at: client.now };
  }
}

function inTime(reply: Promise<Reply>): Promise<Reply> {
  return new Promise((done, fail) => {
    const timer = setTimeout(() => done(SILENCE), TIMEOUT_MS);
    void reply.then(done, fail).finally(() => clearTimeout(timer));
  });
}

const addressOf = ({ host, port }: Server) => ({ host, port, url: `http://${host}:${port}` });

const failureOf = (error: unknown): Reply => ({ outcome: "busy", body: describeError(error) });

/** The error cannot tell: drivers wrap theirs, and the module may have dialled another server. */
function isClosed({ host, port }: Server): Promise<boolean> {
  const socket = connect(port, host);
  return new Promise<boolean>((done) => {
    socket.on("connect", () => done(false));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => done(code === "ECONNREFUSED"));
  }).finally(() => socket.destroy());
}

/** All text in a value. JSON would hide that of buffers and sets, and throw at cycles and big integers. */
function textOf(value: unknown): string {
  const words: string[] = [];
  const parts = new Set([value]);
  for (const part of parts) {
    if (part instanceof Uint8Array || part instanceof ArrayBuffer)
      words.push(new TextDecoder().decode(part));
    else if (typeof part !== "object" || part === null) words.push(String(part));
    else {
      const isList = Array.isArray(part) || part instanceof Set || part instanceof Map;
      for (const each of isList ? part : Object.entries(part)) parts.add(each);
    }
  }
  return words.join(" ");
}
