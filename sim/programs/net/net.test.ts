import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Settings } from "../../../check/cluster/index.js";
import { runCase } from "./testing/run.js";

const sockets = (name: string, ...faults: Settings[]) => runCase("sockets.mjs", name, faults);
const etcd = (name: string, ...faults: Settings[]) => runCase("etcd.mjs", name, faults);
const fault = (kind: string, host: string, at: string, duration: string, more = {}): Settings => ({
  kind,
  host,
  at,
  for: duration,
  ...more,
});
const between = [["app-1"], ["app-2"]];
const COUNTED = Array.from({ length: 100 }, (_, n) => `${n},`).join("");

describe("a connection", () => {
  test("keeps its bytes in order on a link that loses and delays packets", async () => {
    const link = { kind: "link", between, at: "4s", for: "12s", loss: "30%", delay: "0..300ms" };
    const run = await sockets("count", link);
    expect(run.said("echo")).toEqual([COUNTED]);
    expect(run.said("closed")).toEqual([false]);
  });

  test("stays silent after a partition until its backoff ends", async () => {
    const run = await sockets("count", { kind: "partition", between, at: "6s50ms", for: "7s" });
    expect(run.times("got").find((seconds) => seconds > 6.1)).toBeCloseTo(6.1 + 0.204 * 63, 1);
    expect(run.said("echo")).toEqual([COUNTED]);
  });

  test("goes on at once after a partition that holds its packets", async () => {
    const held = { kind: "partition", between, at: "6s50ms", for: "7s", hold: true };
    const run = await sockets("count", held);
    expect(run.times("got").find((seconds) => seconds > 6.1)).toBeCloseTo(13.05, 1);
    expect(run.said("echo")).toEqual([COUNTED]);
  });

  test("loses what is on its way when a cut begins", async () => {
    // Several packets are on their way, and the first cut is over before the later ones would arrive.
    const faults = [
      { kind: "link", between, at: "6s", for: "12s", delay: "700ms" },
      { kind: "partition", between, at: "7s", for: "150ms" },
      { kind: "partition", between, at: "10s", for: "2s", hold: true },
    ];
    const run = await runCase("sockets.mjs", "count", faults);
    expect(run.times("got").some((seconds) => seconds > 10 && seconds < 12)).toBe(false);
    expect(run.said("echo")).toEqual([COUNTED]);
  });

  test("is closed when the peer's process is killed", async () => {
    const run = await sockets(
      "idle",
      fault("kill-process", "app-1", "8s", "1s", { unit: "app.service" }),
    );
    expect(run.times("closed")).toEqual([expect.closeTo(8, 1)]);
  });

  test("notices a power cut of the peer only when it sends after the boot", async () => {
    const run = await sockets("writesLate", fault("crash", "app-1", "8s", "2s"));
    expect(run.said("error")).toEqual(["ECONNRESET"]);
    expect(run.times("error")).toEqual([expect.closeTo(25, 1)]);
  });

  test("with keepalive gives up a peer without power after ten probes", async () => {
    const run = await sockets("keepAlive", fault("crash", "app-1", "9s", "25s"));
    expect(run.said("error")).toEqual(["ETIMEDOUT"]);
    expect(run.times("error")).toEqual([expect.closeTo(21, 1)]);
  });

  test("is reset at both ends by the fault reset-connections", async () => {
    const run = await sockets("idle", fault("reset-connections", "app-2", "8s", "1ms"));
    expect([...run.said("error"), ...run.said("server error")]).toEqual([
      "ECONNRESET",
      "ECONNRESET",
    ]);
  });

  test("waits for a paused server", async () => {
    const run = await sockets("count", fault("pause", "app-1", "6s50ms", "5s"));
    expect(run.times("got").find((seconds) => seconds > 6.1)).toBeCloseTo(11.05, 1);
    expect(run.said("echo")).toEqual([COUNTED]);
  });

  test("is refused by a closed port, and by one that is open on loopback only", async () => {
    const run = await sockets("ports");
    expect(run.said("error")).toEqual(["ECONNREFUSED", "ECONNREFUSED"]);
    expect(run.said("address")).toEqual([{ address: "127.0.0.1", family: "IPv4", port: 8 }]);
    expect(run.said("listen")).toEqual(["EADDRINUSE"]);
  });

  test("times out on the simulated clock, and then lets its process exit", async () => {
    const run = await sockets("timeout");
    expect(run.times("closed")).toEqual([expect.closeTo(8, 1)]);
    expect(run.of("program.ended")).toMatchObject([{ host: "app-2", data: { code: 0 } }]);
  });
});

describe("HTTP", () => {
  test("reuses a connection until it has been idle too long, and has the host's date", async () => {
    const run = await sockets("http");
    expect(run.said("reply")).toEqual(Array(3).fill("PUT /a body"));
    const [first, second, third] = run.said("served");
    expect(second).toBe(first);
    expect(third).not.toBe(first);
    for (const ageMs of run.said("date")) expect(Math.abs(Number(ageMs))).toBeLessThan(2000);
  });

  test("fetch follows redirects, obeys its signal, and fails with the codes of undici", async () => {
    expect((await sockets("fetch")).said("reply")).toEqual([
      "POST /a é",
      "GET /new ",
      "TimeoutError",
      "UND_ERR_SOCKET",
      "ECONNREFUSED",
    ]);
  });

  test("a fault loses the reply to a request that was handled", async () => {
    const run = await sockets("post", fault("lose-replies", "app-2", "4s", "5s", { reset: true }));
    expect(run.said("reply")).toEqual(["ECONNRESET"]);
    expect(run.of("program.request")).toMatchObject([
      { host: "app-2", data: { server: "app-1", method: "POST", path: "/pay", status: 200 } },
    ]);
  });

  test("a fault loses the reply to a message after an upgrade", async () => {
    const lost = fault("lose-replies", "app-2", "4s", "5s", { reset: true });
    const run = await sockets("upgrade", lost);
    expect([...run.said("got"), ...run.said("reply")]).toEqual(["pay", "ECONNRESET"]);
  });

  test("reaches the v2 API and the gateway of a member", async () => {
    const run = await runCase("sockets.mjs", "etcd", [], "40s", { version: "3.4" });
    expect(run.said("value")).toEqual(["two", "three"]);
  });
});

describe("grpc-js", () => {
  test("reads, writes, watches and keeps a lease alive, and a closed client lets its process exit", async () => {
    const run = await etcd("calls");
    expect([...run.said("put"), ...run.said("value")]).toEqual(["é", "é", null]);
    const [granted, put] = run.of("program.wrote").map(({ data }) => data);
    expect(put).toMatchObject({ op: "put", key: "a", value: "é", lease: granted?.lease });
    expect(run.of("program.ended")).toHaveLength(2);
  });

  test("logs in with a password", async () => {
    const failed = expect.stringContaining("invalid user ID or password");
    expect((await etcd("login")).said("put")).toEqual(["done", failed]);
  });

  test("a write that is held back arrives after its deadline", async () => {
    const run = await etcd("put", fault("delay-writes", "app-1", "4s", "5s"));
    expect(run.said("put")).toEqual([expect.stringContaining("DEADLINE_EXCEEDED")]);
    expect(run.times("put")).toEqual([expect.closeTo(7, 1)]);
    expect(run.of("program.wrote").map(({ seconds }) => seconds > 9)).toEqual([true]);
  });

  test("a watch notices a killed member, and a power cut only with pings", async () => {
    const kill = fault("kill-process", "host-1", "8s", "1s", { unit: "etcd2.service" });
    const cut = fault("crash", "host-1", "8s", "10s");
    expect((await etcd("watch", kill)).times("disconnected")[0]).toBeCloseTo(8, 1);
    expect((await etcd("watch", cut)).times("disconnected")).toEqual([]);
    expect((await etcd("pings", cut)).times("disconnected")[0]).toBeCloseTo(12, 1);
  });

  test("takes the first endpoint that works", async () => {
    expect((await etcd("endpoints")).said("value")).toEqual([null]);
  });

  test("connects again with backoff until the member is back", async () => {
    const run = await etcd(
      "waits",
      fault("kill-process", "host-1", "4s", "1s", { unit: "etcd2.service" }),
    );
    const refused = run.of("program.disconnected").map(({ seconds }) => seconds);
    const gaps = refused.slice(1).map((seconds, i) => seconds - (refused[i] ?? 0));
    expect(gaps.length).toBeGreaterThan(1);
    for (const [i, gap] of gaps.entries()) expect(Math.abs(gap / 1.6 ** i - 1)).toBeLessThan(0.21);
    expect(run.said("ready")).toEqual([true]);
  });
});

test("other I/O is refused before it happens, with the line that tried it", async () => {
  const folder = mkdtempSync(join(tmpdir(), "orrery-net-"));
  const [file, socket] = [join(folder, "file"), join(folder, "socket")];
  writeFileSync(file, "unchanged");
  let connections = 0;
  const count = (): void => void connections++;
  const listener = createServer(count).listen(0, "127.0.0.1");
  const servers = [listener, createServer(count).listen(socket)];
  onTestFinished(() => {
    for (const server of servers) server.close();
    rmSync(folder, { recursive: true });
  });
  await Promise.all(servers.map((server) => once(server, "listening")));
  const { port } = listener.address() as AddressInfo;
  const run = await runCase("escapes.mjs", JSON.stringify({ file, port, socket }));
  await new Promise(setImmediate);
  expect(run.said("allowed")).toEqual([]);
  expect(run.said("refused")).toHaveLength(10);
  expect(run.violations[0]?.detail).toMatch(/fs\.cpSync.*escapes\.mjs:\d+/);
  expect([...run.said("read"), ...run.said("loopback")]).toEqual(["unchanged", "ECONNREFUSED"]);
  expect([readFileSync(file, "utf8"), connections]).toEqual(["unchanged", 0]);
});
