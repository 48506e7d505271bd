import fs from "node:fs";
import { createInterface } from "node:readline";
import type { Process } from "../runtime/index.js";
import { fileError } from "./errors.js";
import { promised } from "./perform.js";

/** The methods that are a function of `node:fs` with the descriptor as its first argument. */
const METHODS = {
  chmod: "fchmod",
  chown: "fchown",
  datasync: "fdatasync",
  readFile: "readFile",
  stat: "fstat",
  sync: "fsync",
  truncate: "ftruncate",
  utimes: "futimes",
};

/** The buffer of `read` and the arguments after it. The buffer may be missing, or be one of the options. */
export function readArguments(given: readonly unknown[]): [ArrayBufferView, ...unknown[]] {
  const [first, ...rest] = given;
  if (ArrayBuffer.isView(first)) return [first, ...rest];
  return [Object(first).buffer ?? Buffer.alloc(16_384), first];
}

/** Promises also write the pieces of a stream or another iterable. They are collected first. */
export async function collected(data: unknown): Promise<unknown> {
  const isWhole = typeof data === "string" || ArrayBuffer.isView(data);
  if (isWhole || !(Symbol.asyncIterator in Object(data) || Symbol.iterator in Object(data)))
    return data;
  const pieces: Buffer[] = [];
  for await (const piece of data as AsyncIterable<string>) pieces.push(Buffer.from(piece));
  return Buffer.concat(pieces);
}

/** What `fs.promises.open` returns. Node's own class needs a real descriptor. */
export function fileHandle(owner: Process, fd: number): object {
  /** The calls that `close` waits for. */
  const pending = new Set<Promise<unknown>>();
  const track = <T>(name: string, begin: () => Promise<T>): Promise<T> => {
    if (handle.fd < 0) return Promise.reject(fileError("EBADF", name));
    const result: Promise<T> = begin().finally(() => pending.delete(result));
    pending.add(result);
    return result;
  };
  const call = <T>(name: string, ...given: unknown[]): Promise<T> =>
    track(name, () => promised<T>(owner, name, fd, ...given));
  const writeFile = (data: unknown, options?: unknown): Promise<unknown> =>
    track("write", async () => promised(owner, "writeFile", fd, await collected(data), options));
  const stream = <Stream extends NodeJS.EventEmitter>(made: Stream): Stream =>
    made.once("close", () => {
      handle.fd = -1;
    });
  const handle = {
    fd,
    writeFile,
    appendFile: writeFile,
    async read(...given: unknown[]) {
      const [buffer, ...rest] = readArguments(given);
      return { bytesRead: await call("read", buffer, ...rest), buffer };
    },
    readv: async (buffers: unknown, position: unknown) => ({
      bytesRead: await call("readv", buffers, position),
      buffers,
    }),
    write: async (buffer: unknown, ...rest: unknown[]) => ({
      bytesWritten: await call("write", buffer, ...rest),
      buffer,
    }),
    writev: async (buffers: unknown, position: unknown) => ({
      bytesWritten: await call("writev", buffers, position),
      buffers,
    }),
    createReadStream: (options?: object) => stream(fs.createReadStream("", { ...options, fd })),
    createWriteStream: (options?: object) => stream(fs.createWriteStream("", { ...options, fd })),
    readLines: (options?: object): object =>
      createInterface({ input: handle.createReadStream(options), crlfDelay: Infinity }),
    async close(): Promise<void> {
      while (pending.size > 0) await Promise.allSettled(pending);
      if (handle.fd < 0) return;
      const closed = call("close");
      handle.fd = -1;
      await closed;
    },
    [Symbol.asyncDispose]: (): Promise<void> => handle.close(),
  };
  for (const [method, name] of Object.entries(METHODS))
    Reflect.set(handle, method, (...given: unknown[]) => call(name, ...given));
  return handle;
}
