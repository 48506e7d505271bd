import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished, vi } from "vitest";
import { type Call, Recorder } from "../../web/client/recording/index.js";
import type { Server } from "../exchange.js";
import type { Reply } from "../protocols.js";
import { A } from "./scripted.js";

/** @param line - a method, a URL and perhaps a body */
export function callOf(line: string, server: Server = A, headers: Call["headers"] = {}): Call {
  const [method = "", url = "", ...body] = line.split(" ");
  return { server, method, url, headers, body: Buffer.from(body.join(" ")) };
}

/** A server on the loopback interface, until the test ends. @param answer - gives a status and a body, or `reset` */
export async function listening(
  answer: (line: string, headers: Call["headers"]) => string,
): Promise<Server> {
  const listener = createServer(({ method, url, headers, socket }, response) => {
    const text = answer(`${method} ${url}`, headers);
    if (text === "reset") socket.destroy();
    else response.writeHead(Number(text.slice(0, 3))).end(text.slice(4));
  });
  await new Promise<void>((done) => listener.listen(0, "127.0.0.1", done));
  onTestFinished(() => void listener.close());
  return { host: "127.0.0.1", port: (listener.address() as AddressInfo).port };
}

/**
 * Stands in for the command of `--tests`, until the test ends. The recorder gets these calls without a socket.
 * Returns the `shell` of a run, in which the command ends with the status `code`.
 */
export function scriptedCommand(
  calls: readonly Call[],
  send: (call: Call) => Promise<Reply | null>,
  code = 0,
) {
  const listen = vi.spyOn(Recorder.prototype, "listen").mockImplementation(async function (
    this: Recorder,
  ) {
    for (const call of calls) await Object(this).around(call, () => send(call));
  });
  onTestFinished(() => listen.mockRestore());
  return (_node: number, { onFact }: { onFact(kind: string, fields: object): void }): null => {
    onFact("program.ended", { code });
    return null;
  };
}
