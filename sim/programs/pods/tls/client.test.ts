import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { createServer as createTlsServer, type TlsOptions } from "node:tls";
import { expect, test } from "vitest";
import { CERTIFICATE, serverKey } from "../keys.js";
import { NO_TLS_BUT_HTTP, TlsClient } from "./client.js";

/** Replies with the name that was asked for, and the size of the request, which ends with a dot. */
function tlsServer(options: TlsOptions): Server {
  return createTlsServer({ cert: CERTIFICATE, key: serverKey(), ...options }, (socket) => {
    let size = 0;
    socket.on("error", () => {});
    socket.on("data", (bytes: Buffer) => {
      size += bytes.length;
      if (bytes.includes(".")) socket.end(`${Object(socket).servername || "unnamed"} got ${size}`);
    });
  });
}

/** Resolves with the reply, or with what went wrong. The client gets the server's bytes one by one. */
async function ask(server: Server, request = ".", name: string | null = null): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const outcome = await new Promise<string>((resolve) => {
    let reply = "";
    const client: TlsClient = new TlsClient({
      send: (bytes) => socket.write(bytes),
      opened: () => client.write(Buffer.from(request)),
      received(bytes) {
        reply += bytes;
      },
      ended: () => resolve(reply),
      failed: (problem) => resolve(`failed: ${problem}`),
      unsupported: (what) => resolve(`unsupported: ${what}`),
    });
    socket.on("data", (bytes: Buffer) => {
      for (const byte of bytes) client.receive(Buffer.of(byte));
    });
    socket.on("error", () => {}).on("close", () => resolve("closed"));
    client.begin(name);
  });
  socket.destroy();
  server.close();
  return outcome;
}

test.each<TlsOptions>([
  { ciphers: "TLS_AES_128_GCM_SHA256" },
  { ciphers: "TLS_AES_256_GCM_SHA384" },
  { ciphers: "TLS_CHACHA20_POLY1305_SHA256" },
  { ecdhCurve: "X25519" },
  { ecdhCurve: "P-256" },
  { ecdhCurve: "P-384" },
  { ecdhCurve: "P-521" },
  { ALPNProtocols: ["h2", "http/1.1"] },
  { requestCert: true, rejectUnauthorized: false },
])("a server with %j gets the request, and its reply is read", async (options) => {
  expect(await ask(tlsServer(options))).toBe("unnamed got 1");
});

test("a server learns its name, and gets a request that needs several records", async () => {
  expect(await ask(tlsServer({}), `${"x".repeat(40_000)}.`, "web")).toBe("web got 40001");
});

test.each<[TlsOptions, string]>([
  [{ maxVersion: "TLSv1.2" }, "unsupported: has only TLS 1.2"],
  [{ ALPNProtocols: ["h2"] }, "unsupported: refuses HTTP/1.1"],
  [{ requestCert: true }, "failed: TLS alert: certificate required"],
  [{ ecdhCurve: "X448" }, "failed: TLS alert: handshake failure"],
  [
    { minVersion: "TLSv1", maxVersion: "TLSv1.1" },
    "failed: TLS alert: protocol version not supported",
  ],
])("a server with %j is %s", async (options, outcome) => {
  expect(await ask(tlsServer(options))).toBe(outcome);
});

test("a server of plain HTTP fails", async () => {
  expect(await ask(createHttpServer())).toBe(`failed: ${NO_TLS_BUT_HTTP}`);
});

test.each([
  ["another protocol", "-ERR unknown command\r\n", "its reply is no TLS"],
  [
    "a hello that is cut short",
    "\x16\x03\x03\0\x06\x02\0\0\x02\x03\x03",
    "its reply is no valid TLS",
  ],
  ["data before the handshake", "\x17\x03\x03\0\x01x", "its reply is no valid TLS"],
  ["a hello of TLS 1.1", "\x16\x03\x02\0\x06\x02\0\0\x02\x03\x02", "its TLS is older than 1.2"],
])("a server that replies with %s fails", async (_, reply, problem) => {
  const server = createServer((socket) => socket.on("error", () => {}).end(reply, "latin1"));
  expect(await ask(server)).toBe(`failed: ${problem}`);
});
