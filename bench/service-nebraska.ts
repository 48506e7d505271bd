import { spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { send } from "../adapters/protocols/web/testing/client.js";
import { startUpdateService } from "../adapters/update-service/testing/process.js";
import { GROUP, publish, scriptFor } from "../adapters/update-service/testing/served.js";
import { FLATCAR_APP_ID } from "../core/operate/update-server/index.js";
import { freePorts } from "../property-tests/live/etcd-server.js";
import { PostgresServer } from "../property-tests/live/postgres-server.js";
import { until } from "../property-tests/live/until.js";
import { print } from "./report.js";
import { NEW, OLD, PROGRAM, requestOf } from "./service.js";

const HOSTS = 1_000;

/** Checks that come one by one share no commit. */
const CLIENTS = [1, 32];

/** Linux counts the CPU time of a process in hundredths of a second. */
const TICK_MS = 10;

interface Server {
  readonly url: string;
  readonly token: string;
  readonly pid: number | undefined;
  stop(): unknown;
}

interface Contender {
  readonly name: string;
  /** The share of Nebraska's CPU time that it may take. */
  readonly shareMax: number;
  readonly hasDatabase: boolean;
  /** @param data - a database's URL, or an empty folder */
  start(data: string, folder: string): Promise<Server>;
}

async function startOrrery(data: string): Promise<Server> {
  // All hosts have one address here.
  const service = await startUpdateService(PROGRAM, data, "--max-rate", "0");
  return { ...service, pid: service.child.pid };
}

/** Its syncer is off by default. */
async function startNebraska(data: string, folder: string): Promise<Server> {
  const [port] = await freePorts(1);
  const flags = ["-auth-mode", "noop", "-port", String(port), "-http-static-dir", folder];
  const env = { NEBRASKA_DB_URL: `${data}?sslmode=disable&timezone=UTC` };
  const child = spawn(process.env.ORRERY_NEBRASKA ?? "", flags, { env, stdio: "ignore" });
  const url = `http://127.0.0.1:${port}`;
  await until(10, "Nebraska", () => {
    if (child.exitCode !== null) throw new Error(`Nebraska ended with ${child.exitCode}`);
    return send(url, "GET /health").then(Boolean, () => false);
  });
  return { url, token: "none", pid: child.pid, stop: () => child.kill() };
}

const CONTENDERS: readonly Contender[] = [
  { name: "Nebraska", shareMax: 1, hasDatabase: true, start: startNebraska },
  { name: "folder", shareMax: 0.25, hasDatabase: false, start: startOrrery },
  { name: "PostgreSQL", shareMax: 0.5, hasDatabase: true, start: startOrrery },
];

/** The CPU time of processes and their children, those that have ended included. See proc(5). */
function cpuMs(pids: readonly (number | undefined)[]): number {
  let ticks = 0;
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
      const fields = stat
        .slice(stat.lastIndexOf(")") + 2)
        .split(" ")
        .map(Number);
      if (pids.includes(Number(pid)) || pids.includes(fields[1]))
        ticks += fields.slice(11, 15).reduce((sum, each) => sum + each);
    } catch {
      // It has just ended.
    }
  }
  return ticks * TICK_MS;
}

/** Lets each host check on a connection of its own, as real ones do. Returns the number of offers. */
async function round(url: string, clients: number): Promise<number> {
  let [next, offers] = [0, 0];
  const client = async (): Promise<void> => {
    while (next < HOSTS) {
      const headers = { "content-type": "text/xml", connection: "close" };
      const { text } = await send(url, "POST /v1/update/", { body: requestOf(next++), headers });
      if (!text.includes("<updatecheck")) throw new Error(`a check failed: ${text}`);
      if (text.includes("<manifest")) offers++;
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  return offers;
}

/** Returns the CPU time for a check in each round, in ms. */
async function measure({ hasDatabase, start }: Contender, clients: number): Promise<number[]> {
  const folder = mkdtempSync(join(tmpdir(), "orrery-bench-"));
  const database = hasDatabase ? await PostgresServer.create(true) : null;
  const server = await start(database?.url() ?? folder, folder);
  try {
    const script = scriptFor(server.url, server.token);
    const release = (version: string) =>
      publish(script, version, {
        application_id: FLATCAR_APP_ID,
        description: "",
        channels_blacklist: [],
      });
    const allow = (hosts: number) =>
      script.edit(GROUP, {
        policy_safe_mode: false,
        policy_max_updates_per_period: hosts,
        policy_period_interval: "15 minutes",
        policy_office_hours: false,
      });
    const times: number[] = [];
    const timed = async (fewest: number, most: number): Promise<void> => {
      const before = cpuMs([server.pid, database?.pid]);
      const offers = await round(server.url, clients);
      times.push((cpuMs([server.pid, database?.pid]) - before) / HOSTS);
      if (offers < fewest || offers > most) throw new Error(`${offers} hosts got an offer`);
    };
    await allow(2);
    await release(OLD);
    await timed(0, 0);
    await timed(0, 0);
    await release(NEW);
    // Nebraska lets concurrent checks pass its limit.
    await timed(1, 2 * clients);
    await allow(2 * HOSTS);
    await timed(HOSTS - 2 * clients, HOSTS);
    return times;
  } finally {
    await server.stop();
    await database?.remove();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Nebraska listens on all addresses, without a login. So this runs the benchmark again in a network that has only loopback. */
function runIsolated(): void {
  const words = [process.execPath, ...process.execArgv, process.argv[1] ?? "", "nebraska"];
  const script = 'ip link set lo up && exec "$@"';
  const { status } = spawnSync("unshare", ["--net", "sh", "-c", script, "sh", ...words], {
    stdio: "inherit",
  });
  if (status !== 0) process.exitCode = 1;
}

/** The CPU time of a check beside the real Nebraska, whose program ORRERY_NEBRASKA names. It needs root and PostgreSQL. */
export async function benchNebraska(): Promise<void> {
  if (process.env.ORRERY_NEBRASKA === undefined)
    return console.log("nebraska: skipped, because ORRERY_NEBRASKA is not set");
  if (Object.keys(networkInterfaces()).some((name) => name !== "lo")) return runIsolated();
  for (const clients of CLIENTS) {
    console.log(
      `ms of CPU per check, ${clients} at a time: new hosts, up to date, held back, granted`,
    );
    let nebraskaMs: number | undefined;
    for (const contender of CONTENDERS) {
      const times = await measure(contender, clients);
      const meanMs = times.reduce((sum, each) => sum + each) / times.length;
      nebraskaMs ??= meanMs;
      const share = meanMs / nebraskaMs;
      const verdict = share > contender.shareMax ? `, above ${contender.shareMax}` : "";
      const each = times.map((time) => time.toFixed(2)).join(", ");
      print(
        contender.name,
        `${each}; mean ${meanMs.toFixed(2)}, ${share.toFixed(2)} of Nebraska${verdict}`,
      );
      if (verdict !== "") process.exitCode = 1;
    }
  }
}
