/** Node keeps an HTTP parser, and all that it leads to, until its socket closes. The sockets of an ended process never do. */
import { createRequire } from "node:module";
import type { Socket } from "node:net";

const { freeParser } = createRequire(import.meta.url)("node:_http_common") as {
  freeParser(parser: unknown, request: null, socket: Socket): void;
};

/** The sockets that have not emitted `close`. */
export const openSockets: Set<Socket> = new Set();

/** Call it between runs. It runs no code of a program. */
export function freeParsers(): void {
  for (const socket of openSockets) freeParser(Reflect.get(socket, "parser"), null, socket);
  openSockets.clear();
}
