import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { SshConnection } from "./connection.js";

test("a login that is cancelled while the library loads sends nothing", async () => {
  const [wire, cancel] = [new PassThrough(), new AbortController()];
  const opening = SshConnection.open(
    { user: "core", host: "127.0.0.1", port: 22 },
    { identities: [], knownHosts: [], checkHosts: false, connectMs: 1000, keepaliveMs: 1000 },
    cancel.signal,
    wire,
  );
  cancel.abort();
  await expect(opening).rejects.toThrow("given up");
  expect(wire.read()).toBeNull();
});
