import { connect, type Socket } from "node:net";
import type { Server } from "../../../client/index.js";
import { StoreError } from "./store.js";

/** Longer than a database waits for a lock. */
const TIMEOUT_MS = 20_000;
/** A server of another protocol often says nothing at all. */
const FIRST_TIMEOUT_MS = 1000;

/** A connection whose bytes are awaited. */
export class Link {
  readonly #socket: Socket;
  #unread: Buffer = Buffer.alloc(0);
  #arrived: Buffer[] = [];
  #size = 0;
  #hasHeard = false;
  #ending: string | null = null;
  #wake = (): void => {};

  constructor(private readonly server: Server) {
    this.#socket = connect(server.port, server.host).setNoDelay();
    this.#socket.on("error", ({ message }) => this.#end(message));
    this.#socket.on("close", () => this.#end("it has closed the connection"));
    this.#socket.on("data", (bytes: Buffer) => {
      this.#arrived.push(bytes);
      this.#size += bytes.length;
      this.#hasHeard = true;
      this.#wake();
    });
  }

  write(bytes: Buffer | string): void {
    this.#socket.write(bytes);
  }

  close(): void {
    this.#socket.destroy();
  }

  async take(size: number): Promise<Buffer> {
    while (this.#size < size) await this.#more();
    if (this.#unread.length < size) this.#join();
    const bytes = this.#unread.subarray(0, size);
    this.#unread = this.#unread.subarray(size);
    this.#size -= size;
    return bytes;
  }

  /** With its end. */
  async line(): Promise<string> {
    for (; ; await this.#more()) {
      if (this.#arrived.length > 0) this.#join();
      const end = this.#unread.indexOf("\n");
      if (end >= 0) return (await this.take(end + 1)).toString();
    }
  }

  #join(): void {
    this.#unread = Buffer.concat([this.#unread, ...this.#arrived.splice(0)]);
  }

  #end(reason: string): void {
    this.#ending ??= reason;
    this.#wake();
  }

  async #more(): Promise<void> {
    if (this.#ending !== null)
      throw new StoreError(`${this.server.host} cannot be read: ${this.#ending}`);
    const time = this.#hasHeard ? TIMEOUT_MS : FIRST_TIMEOUT_MS;
    const timer = setTimeout(() => this.#end("it does not reply"), time);
    await new Promise<void>((done) => (this.#wake = done));
    clearTimeout(timer);
  }
}
