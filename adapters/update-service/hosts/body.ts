import type { IncomingMessage } from "node:http";

/** Reads a body. Resolves with null as soon as it is too large, or if the connection ends first. */
export function bodyOf(message: IncomingMessage, bytesMax: number): Promise<Buffer | null> {
  return new Promise((resolve) => {
    const parts: Buffer[] = [];
    let bytes = 0;
    message.on("data", (part: Buffer) => {
      bytes += part.length;
      if (bytes > bytesMax) resolve(null);
      else parts.push(part);
    });
    message.on("end", () => resolve(Buffer.concat(parts)));
    message.on("error", () => resolve(null));
  });
}
