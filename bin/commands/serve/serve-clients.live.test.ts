import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { EtcdGrpcClient } from "../../../adapters/clients/etcd/testing/grpc-client.js";
import { reservePorts } from "../../../adapters/protocols/etcd/index.js";
import { ServedCluster, withoutEnd } from "../../../adapters/serve/cluster/cluster.js";
import { IS_FULL } from "../../../core/kernel/testing/sample.js";
import { EtcdServer } from "../../../property-tests/live/etcd-server.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { findRelease } from "../../../property-tests/oracles/etcd/release.js";
import { loadScenario, NO_FAULTS } from "../../../sim/index.js";

/** Clients in other languages see the same of a served cluster as of a real etcd. Each prints what it sees. */

const run = promisify(execFile);
const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const CLIENTS = path("../../testing/clients");
const GO_MODULE = path("../../../property-tests/lab/etcd/3.6");

/** Time to build etcd and etcdctl once, ms. */
const BUILD_MS = 20 * 60_000;

/** Release of etcd's Go client and etcdctl. */
const GO_RELEASE = "v3.6.16";

const folder = mkdtempSync(join(tmpdir(), "orrery-clients-"));
const ends: (() => Promise<void>)[] = [];

afterAll(async () => {
  for (const end of ends) await end();
  rmSync(folder, { recursive: true, force: true });
});

/** Serves three members of a release; returns the address of the first. */
async function serve(version: "3.4" | "3.6"): Promise<string> {
  const loaded = loadScenario(path("../../../scenarios/serve-three.yaml"));
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const scenario = withoutEnd(loaded.value);
  const ports = await reservePorts(scenario.hosts.map(() => 0));
  const cluster = new ServedCluster({
    scenario: { ...scenario, etcd: { ...scenario.etcd, version } },
    seed: 1,
    plan: NO_FAULTS,
    speed: 1,
    ports,
    failed: (error) => {
      throw error;
    },
  });
  cluster.start();
  ends.push(() => cluster.stop());
  return ready(cluster.addressOf(0));
}

async function real(version: "3.4" | "3.6"): Promise<string> {
  const release = findRelease(version);
  if (typeof release === "string") throw new Error(release);
  const options = { program: release.program, v2: version === "3.4" };
  const server = await EtcdServer.create(options);
  ends.push(() => server.remove());
  return ready(new URL(server.url).host);
}

async function ready(address: string): Promise<string> {
  const client = new EtcdGrpcClient(address);
  while (!(await client.call({ op: "kv-range", key: "ready" })).ok) {
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  client.close();
  return address;
}

/** Result of an installation; null, with a line about it, if that fails here. */
async function installed<Client>(name: string, install: () => Promise<Client>) {
  try {
    return await install();
  } catch (error) {
    const [why = ""] = (error instanceof Error ? error.message : String(error))
      .split("\n")
      .slice(-2);
    console.log(`skipped: ${name} cannot be installed: ${why}`);
    return null;
  }
}

async function python(): Promise<string> {
  const home = join(folder, "python");
  await run("python3", ["-m", "venv", home]);
  // Later versions do not work with etcd3.
  const packages = ["etcd3==0.12.0", "protobuf<4", "tenacity<7"];
  await run(join(home, "bin/pip"), ["install", "--quiet", ...packages], { timeout: 240_000 });
  return join(home, "bin/python");
}

/** Builds a Go program in a module that has etcd's client; returns its path. */
async function go(name: string, ...packages: readonly string[]): Promise<string> {
  const home = join(folder, name);
  mkdirSync(home);
  for (const file of ["go.mod", "go.sum"]) copyFileSync(join(GO_MODULE, file), join(home, file));
  copyFileSync(join(CLIENTS, "concurrency.go"), join(home, "main.go"));
  const options = { cwd: home, timeout: BUILD_MS / 2 };
  for (const one of packages) await run("go", ["get", `${one}@${GO_RELEASE}`], options);
  const program = join(home, "client");
  await run(
    "go",
    // With the flags of the other Go programs, whose compiled packages are in Go's cache.
    ["build", "-trimpath", "-mod=mod", "-o", program, ...(packages.length > 0 ? packages : ["."])],
    options,
  );
  return program;
}

describe.skipIf(whyNot("etcd") !== null)("a served cluster looks like a real etcd", () => {
  let served = "";
  let etcd = "";
  beforeAll(async () => {
    [served, etcd] = await Promise.all([serve("3.4"), real("3.4")]);
  });

  test("to python's etcd3", async () => {
    const program = await installed("python's etcd3", python);
    if (program === null) return;
    const see = async (address: string): Promise<string> =>
      (await run(program, [join(CLIENTS, "client.py"), address])).stdout;
    const seen = await see(etcd);
    expect(seen).toContain("transaction True");
    expect(await see(served)).toBe(seen);
  });

  test.runIf(IS_FULL)("to Go's package concurrency", async () => {
    const program = await installed("etcd's Go client", () => go("concurrency"));
    if (program === null) return;
    const see = async (address: string): Promise<string> =>
      (await run(program, [address])).stdout.replace(/^left: (?!from|to).*\n/gm, "");
    const seen = await see(etcd);
    expect(seen).toContain("leader after the session ended: b");
    expect(await see(served)).toBe(seen);
  });

  test.runIf(IS_FULL)(
    "of release 3.6 to etcdctl 3.6",
    async () => {
      const program = await installed("etcdctl 3.6", () =>
        go("etcdctl", "go.etcd.io/etcd/etcdctl/v3"),
      );
      if (program === null) return;
      const newEtcd = await installed("etcd 3.6", () => real("3.6"));
      if (newEtcd === null) return;
      const newServed = await serve("3.6");
      const see = async (address: string): Promise<readonly string[]> => {
        const seen: string[] = [];
        for (const words of COMMANDS) {
          const flags = ["--endpoints", address, ...words.split(" ")];
          const { stdout } = await run(program, flags).catch((error) => error);
          const text = String(stdout)
            .replaceAll(address, "ADDRESS")
            .replace(/took = .*/g, "");
          seen.push(`${words}: ${text.replace(/lease [0-9a-f]{16}/, "lease ID")}`);
        }
        return seen;
      };
      expect(await see(newServed)).toEqual(await see(newEtcd));
    },
    BUILD_MS,
  );
});

/** Their output does not depend on the number of members. */
const COMMANDS = [
  "put a 1",
  "get a",
  "get --prefix a --count-only --write-out fields --print-value-only",
  "put --prev-kv a 2",
  "lease grant 10",
  "lease timetolive 77",
  "alarm list",
  "auth status",
  "auth enable",
  "user add u --new-user-password p",
  "role add r",
  "role grant-permission r readwrite a b",
  "role get r",
  "user grant-role u r",
  "user get u",
  "user list",
  "downgrade validate 3.5",
  "get a --rev 99999",
  "compaction 99999",
  "del a",
  "del a",
  `snapshot save ${join(folder, "snapshot.db")}`,
];
