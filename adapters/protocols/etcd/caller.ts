import type { IncomingMessage } from "node:http";
import { ClientConnection } from "./connection.js";
import type { MemberPort } from "./port.js";

/** Longest name of a program, in characters. */
const PROGRAM_MAX = 60;

/** Describes a client by its connection and its `User-Agent`: `127.0.0.1:40112 grpc-go/1.26.0`. */
export function clientOf(address: string, userAgent = ""): string {
  return `${address} ${userAgent.slice(0, PROGRAM_MAX)}`.trim();
}

/** Describes the client of an HTTP/1.1 request. */
export function clientOfRequest({ socket, headers }: IncomingMessage): string {
  const connection: unknown = socket;
  const address = connection instanceof ClientConnection ? connection.address : "";
  return clientOf(address, headers["user-agent"]);
}

/** The same member; its requests say that they are from this client. */
export function forClient(member: MemberPort, client: string): MemberPort {
  return {
    ...member,
    ask: (request, options, onReply) => member.ask(request, { ...options, client }, onReply),
  };
}
