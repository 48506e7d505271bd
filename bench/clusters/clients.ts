import { once } from "node:events";
import { connect } from "node:net";

const TIMEOUT_MS = 5_000;

/** Sends a request over TCP, and returns the first chunk of the reply as Latin-1. That suffices for short replies. */
export async function askText(
  host: string,
  port: number,
  request: string | Buffer,
): Promise<string> {
  const socket = connect({ host, port }).setEncoding("latin1");
  try {
    socket.write(request);
    const [reply] = await once(socket, "data", { signal: AbortSignal.timeout(TIMEOUT_MS) });
    return reply;
  } finally {
    socket.destroy();
  }
}

/** Fetches a JSON document, whose shape is not checked. */
export async function getJson<Reply>(host: string, port: number, path: string): Promise<Reply> {
  const reply = await fetch(`http://${host}:${port}/${path}`, {
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  return (await reply.json()) as Reply;
}

const OP_MSG = 2013;

/** Runs an administrative command, and returns the undecoded reply. MongoDB's server package has no shell. */
export function askMongo(host: string, command: object): Promise<string> {
  // After the length come the request's id, the id that it replies to, the operation, the flags and the section's kind.
  const header = [int32(1), int32(0), int32(OP_MSG), int32(0), Buffer.of(0)];
  return askText(host, 27017, withLength([...header, bson({ ...command, $db: "admin" })]));
}

/** Encodes a BSON document of integers, strings, arrays and documents. */
function bson(document: object): Buffer {
  const elements = Object.entries(document).flatMap(([key, value]) => {
    const name = Buffer.from(`${key}\0`);
    if (typeof value === "number") return [Buffer.of(0x10), name, int32(value)];
    if (typeof value === "object")
      return [Buffer.of(Array.isArray(value) ? 0x04 : 0x03), name, bson(value)];
    const text = Buffer.from(`${value}\0`);
    return [Buffer.of(0x02), name, int32(text.length), text];
  });
  return withLength([...elements, Buffer.of(0)]);
}

/** The length counts its own four bytes. */
function withLength(parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([int32(body.length + 4), body]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}
