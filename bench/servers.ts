/** The real servers of the benchmarks `native` and `sweep`. */

import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { postgresFolder } from "../property-tests/live/postgres-server.js";

export const ROOT: string = fileURLToPath(new URL("..", import.meta.url));
const STORE = `/usr/bin/python3 ${ROOT}sim/programs/native/testing/sql-store.py`;
const HTTP = { ports: [5000], write: "PUT /{key} {value}", read: "GET /{key}" };
const MEMBERS = [1, 2, 3];

function etcdLine(member: number): string {
  const url = (of: number, port: number): string => `http://127.0.0.1:${of}${port}`;
  const [client, peer] = [url(member, 2379), url(member, 2380)];
  const all = MEMBERS.map((each) => `e${each}=${url(each, 2380)}`);
  return `e${member}: etcd --name e${member} --listen-client-urls ${client} --advertise-client-urls ${client} --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer} --initial-cluster ${all}`;
}

export const SERVERS = {
  Redis: {
    lines: "db: redis-server --appendonly yes --appendfsync always",
    workload: { ports: [6379], write: "SET {key} {value}", read: "GET {key}" },
    seeds: 20,
  },
  "Python with SQLite": { lines: `db: ${STORE} sqlite EXTRA`, workload: HTTP, seeds: 10 },
  "three etcd members": {
    lines: MEMBERS.map(etcdLine).join("\n"),
    workload: {
      ports: [12379, 22379, 32379],
      write: 'POST /v3/kv/put {"key":"{key}","value":"{value}"}',
      read: 'POST /v3/kv/range {"key":"{key}"}',
    },
    // A multiple of four, because one seed in four has no stalls.
    seeds: 8,
  },
  "PostgreSQL behind Python": {
    lines: `web: ${STORE} postgres\ndb: ${postgresFolder()}/postgres -D pg -k ''`,
    workload: HTTP,
    seeds: 5,
  },
};

/** The arguments with which Node runs a script of this folder as a bundle, in the folder `ROOT`. */
export const bundled = (name: string): string[] => [
  "--import=tsx",
  "bin/testing/run-bundled.ts",
  `bench/${name}.ts`,
];

/** Calls `task` with the path for a Procfile, beside which PostgreSQL has its folder. */
export async function withProcfile(
  task: (procfile: string) => Promise<void> | void,
): Promise<void> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-native-"));
  chmodSync(folder.path, 0o777);
  // initdb refuses root.
  const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  const options = { cwd: folder.path, stdio: "ignore", ...user } as const;
  execFileSync(`${postgresFolder()}/initdb`, ["--no-sync", "-U", "app", "pg"], options);
  if (user.uid !== undefined) execFileSync("chown", ["-R", "0:0", folder.path]);
  await task(join(folder.path, "Procfile"));
}
