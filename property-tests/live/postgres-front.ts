import { spawn } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "./etcd-server.js";
import { accountOf } from "./postgres-server.js";
import { until } from "./until.js";

/** Something on loopback between a client and PostgreSQL. */
export interface Front {
  /** The server's URL with the port of the front. */
  readonly url: string;
  close(): Promise<void>;
}

function withPort(url: string, port: number): string {
  return Object.assign(new URL(url), { port: String(port) }).href;
}

/** Starts a real PgBouncer, with its default settings but for the mode. */
export async function startPooler(
  url: string,
  mode: "session" | "transaction" = "session",
): Promise<Front> {
  const { port: target, username, password, pathname } = new URL(url);
  const [port = 0] = await freePorts(1);
  const folder = mkdtempSync(join(tmpdir(), "orrery-pooler-"));
  chmodSync(folder, 0o755);
  const settings = [
    "[databases]",
    `${pathname.slice(1)} = host=127.0.0.1 port=${target}`,
    "[pgbouncer]",
    "listen_addr = 127.0.0.1",
    `listen_port = ${port}`,
    "unix_socket_dir =",
    "auth_type = scram-sha-256",
    "auth_file = users.txt",
    `pool_mode = ${mode}`,
  ];
  writeFileSync(join(folder, "pgbouncer.ini"), `${settings.join("\n")}\n`);
  writeFileSync(join(folder, "users.txt"), `"${username}" "${decodeURIComponent(password)}"\n`);
  const child = spawn("pgbouncer", ["pgbouncer.ini"], { ...accountOf(), cwd: folder });
  let log = "";
  child.stderr.on("data", (chunk: Buffer) => {
    log += chunk.toString();
  });
  await until(10, "PgBouncer", () => {
    if (child.exitCode !== null) throw new Error(log);
    return log.includes("process up");
  });
  const close = async (): Promise<void> => {
    child.kill("SIGKILL");
    rmSync(folder, { recursive: true });
  };
  return { url: withPort(url, port), close };
}

/** A proxy that can fail as a network does. */
export interface Relay extends Front {
  /** How many times clients have sent something. */
  readonly sent: number;
  /** From now on, nothing arrives and no connection ends. */
  freeze(): void;
  /** Freezes when the server has executed the next statement with this text, but has not been told to commit it. */
  freezeWithin(text: string): Promise<void>;
  /** Ends all connections, and lets new ones work. */
  reset(): void;
}

/** The message that ends a statement's own transaction: https://www.postgresql.org/docs/current/protocol-flow.html */
const SYNC = Buffer.from("S\0\0\0\x04", "latin1");

/** @param cutAt - the connection on which clients send something for this time is reset, counted from 1 */
export async function startRelay(url: string, cutAt = 0): Promise<Relay> {
  const sockets: Socket[] = [];
  let sent = 0;
  let isFrozen = false;
  let trap: { readonly text: string; readonly onFrozen: () => void } | null = null;
  const forward = (from: Socket, to: Socket): void => {
    sockets.push(from);
    from.on("error", () => {});
    from.on("data", (chunk) => isFrozen || to.write(chunk));
    from.on("end", () => isFrozen || to.end());
    from.on("close", () => isFrozen || to.destroy());
  };
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    const database = connect({ port: Number(new URL(url).port), host: "127.0.0.1", noDelay: true });
    client.on("data", () => ++sent === cutAt && client.resetAndDestroy());
    client.on("data", (chunk: Buffer) => {
      if (trap === null || !chunk.includes(trap.text) || !chunk.subarray(-SYNC.length).equals(SYNC))
        return;
      database.write(chunk.subarray(0, -SYNC.length));
      isFrozen = true;
      trap.onFrozen();
      trap = null;
    });
    forward(client, database);
    forward(database, client);
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  return {
    url: withPort(url, (server.address() as AddressInfo).port),
    get sent() {
      return sent;
    },
    freeze() {
      isFrozen = true;
    },
    freezeWithin: (text) =>
      new Promise((onFrozen) => {
        trap = { text, onFrozen };
      }),
    reset() {
      for (const socket of sockets.splice(0)) socket.destroy();
      isFrozen = false;
    },
    async close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
