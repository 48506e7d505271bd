import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { promisify } from "node:util";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../property-tests/live/etcd-server.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { PostgresServer, postgresFolder } from "../../../property-tests/live/postgres-server.js";
import { transcriptOf, type Write } from "./testing/scripts.js";

const run = promisify(execFile);

/** Forwards one connection on loopback, and keeps its writes. */
async function recorderOf(serverPort: number): Promise<{ port: number; writes: Write[] }> {
  const writes: Write[] = [];
  const proxy = createServer((client) => {
    const server = connect(serverPort, "127.0.0.1");
    client
      .on("data", (bytes: Buffer) => writes.push(["client", bytes]))
      .on("error", () => server.destroy());
    server
      .on("data", (bytes: Buffer) => writes.push(["server", bytes]))
      .on("error", () => client.destroy());
    client.pipe(server).pipe(client);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void proxy.close());
  await once(proxy, "listening");
  return { port: (proxy.address() as AddressInfo).port, writes };
}

describe.skipIf(whyNot("databases"))("a real conversation is decoded", () => {
  test("of PostgreSQL", async () => {
    const server = await PostgresServer.create();
    onTestFinished(() => server.remove());
    const url = new URL(server.url());
    const { port, writes } = await recorderOf(Number(url.port));
    url.port = `${port}`;
    const statements = [
      "CREATE TABLE notes (id int UNIQUE); SELECT * FROM notes",
      'INSERT INTO "notes" VALUES (7)',
      'INSERT INTO "notes" VALUES (7)',
    ];
    const words = [url.href, "--no-psqlrc", ...statements.flatMap((each) => ["-c", each])];
    await expect(run(`${postgresFolder()}/psql`, words)).rejects.toThrow("duplicate key");
    expect(transcriptOf(writes)).toEqual([
      "! CREATE TABLE notes (id int UNIQUE)",
      "? SELECT * FROM notes",
      "CREATE → CREATE TABLE",
      "SELECT → 0 rows",
      "! INSERT INTO notes VALUES (7)",
      "INSERT → INSERT 1",
      "! INSERT INTO notes VALUES (7)",
      expect.stringContaining("INSERT → ERROR: duplicate key"),
    ]);
  });

  test("of Redis", async () => {
    const [serverPort = 0] = await freePorts(1);
    const options = [
      "--bind",
      "127.0.0.1",
      "--port",
      `${serverPort}`,
      "--save",
      "",
      "--requirepass",
      "hunter2",
    ];
    const server = spawn("redis-server", options);
    onTestFinished(() => void server.kill("SIGKILL"));
    await new Promise<void>((ready) =>
      server.stdout.on("data", (line) => /Ready to accept/i.test(`${line}`) && ready()),
    );
    const { port, writes } = await recorderOf(serverPort);
    await run("redis-cli", ["-p", `${port}`, "-a", "hunter2", "SET", "a", "b"]);
    expect(transcriptOf(writes)).toEqual(["! SET a b", "SET → OK"]);
  });
});
