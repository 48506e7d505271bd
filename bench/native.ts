import { execFileSync, spawn } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { bareStopSeconds, type Usage } from "../adapters/programs/native/testing/usage.js";
import { whyNot } from "../property-tests/live/needs.js";
import { postgresFolder } from "../property-tests/live/postgres-server.js";
import type { SeedJob } from "./native-seeds.js";
import { figure, print } from "./report.js";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
/** A bundle, because the child process of a loader would slow the stops of some builds. */
const SEEDS_SCRIPT = join(ROOT, "dist/bench/native-seeds.js");
const STORE = `/usr/bin/python3 ${ROOT}adapters/programs/native/testing/sql-store.py`;
const HTTP = { ports: [5000], write: "PUT /{key} {value}", read: "GET /{key}" };
const MEMBERS = [1, 2, 3];

function etcdLine(member: number): string {
  const url = (of: number, port: number): string => `http://127.0.0.1:${of}${port}`;
  const [client, peer] = [url(member, 2379), url(member, 2380)];
  const all = MEMBERS.map((each) => `e${each}=${url(each, 2380)}`);
  return `e${member}: etcd --name e${member} --listen-client-urls ${client} --advertise-client-urls ${client} --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer} --initial-cluster ${all}`;
}

const SUBJECTS = {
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
    seeds: 3,
  },
  "PostgreSQL behind Python": {
    lines: `web: ${STORE} postgres\ndb: ${postgresFolder()}/postgres -D pg -k ''`,
    workload: HTTP,
    seeds: 5,
  },
};

/** Each build gets a process of its own, because they replace the same globals. */
function startSeeds(job: SeedJob): { next(): Promise<Usage>; end(): void } {
  const words = [SEEDS_SCRIPT, JSON.stringify(job)];
  const child = spawn(process.execPath, words, { cwd: ROOT, stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  let isWaiting = false;
  return {
    async next() {
      if (isWaiting) child.stdin.write("\n");
      isWaiting = true;
      const { done, value } = await lines.next();
      if (done) throw new Error(`the seeds of ${job.checkout} have ended early`);
      return JSON.parse(value);
    },
    end: () => child.stdin.end(),
  };
}

/** The mean usage of the seeds after the first, and the least time of a bare stop. All take turns, because the speed of a machine drifts. */
async function measure(
  job: Omit<SeedJob, "checkout">,
  checkouts: readonly string[],
): Promise<{ means: Usage[]; stopSeconds: number }> {
  const builds = await Promise.all(
    checkouts.map(async (checkout) => {
      const seeds = startSeeds({ ...job, checkout });
      const first = await seeds.next();
      return { seeds, first, last: first };
    }),
  );
  let stopSeconds = Infinity;
  for (let seed = 0; seed < job.seeds; seed++) {
    for (const build of builds) build.last = await build.seeds.next();
    stopSeconds = Math.min(stopSeconds, bareStopSeconds());
  }
  for (const { seeds } of builds) seeds.end();
  const means = builds.map(({ first, last }) => ({
    seconds: (last.seconds - first.seconds) / job.seeds,
    stops: (last.stops - first.stops) / job.seeds,
  }));
  return { means, stopSeconds };
}

/** The CPU time of a seed of native programs, beside that of its bare stops. ORRERY_BESIDE names another built checkout. */
export async function benchNative(): Promise<void> {
  const obstacle = whyNot("databases");
  if (obstacle) {
    console.log(`native: skipped, because ${obstacle}`);
    return;
  }
  console.log("native: CPU time of a seed, with all traced processes");
  buildSync({
    entryPoints: [join(ROOT, "bench/native-seeds.ts")],
    outfile: SEEDS_SCRIPT,
    bundle: true,
    platform: "node",
    format: "esm",
    packages: "external",
  });
  const { ORRERY_BESIDE: beside } = process.env;
  const checkouts = beside === undefined ? [ROOT] : [ROOT, resolve(beside)];
  const folder = mkdtempSync(join(tmpdir(), "orrery-native-"));
  try {
    chmodSync(folder, 0o777);
    // initdb refuses root.
    const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
    const options = { cwd: folder, stdio: "ignore", ...user } as const;
    execFileSync(`${postgresFolder()}/initdb`, ["--no-sync", "-U", "app", "pg"], options);
    if (user.uid !== undefined) execFileSync("chown", ["-R", "0:0", folder]);
    const procfile = join(folder, "Procfile");
    for (const [name, { lines, ...job }] of Object.entries(SUBJECTS)) {
      writeFileSync(procfile, lines);
      const { means, stopSeconds } = await measure({ ...job, procfile }, checkouts);
      const [own, other] = means;
      if (own === undefined) throw new Error("nothing was measured");
      const distance = (own.seconds / (own.stops * stopSeconds)).toFixed(1);
      const floor = `${figure(own.stops)} bare stops of ${(stopSeconds * 1e6).toFixed(1)} µs`;
      print(name, `${own.seconds.toFixed(2)} s, ${distance} times its ${floor}`);
      if (other === undefined) continue;
      const ratio = (own.seconds / other.seconds).toFixed(2);
      print(
        `  ${beside}`,
        `${other.seconds.toFixed(2)} s, ${figure(other.stops)} stops; ratio ${ratio}`,
      );
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
