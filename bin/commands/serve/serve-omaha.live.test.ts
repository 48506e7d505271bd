import { execFile } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { reservePorts } from "../../../adapters/protocols/etcd/index.js";
import { ServedCluster, withoutEnd } from "../../../adapters/serve/cluster/cluster.js";
import { GROUP } from "../../../adapters/update-service/testing/served.js";
import { loadScenario, NO_FAULTS } from "../../../sim/index.js";
import { serviceWithRelease } from "../../testing/service-with-release.js";

const run = promisify(execFile);
const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** A checkout of github.com/flatcar/go-omaha. */
const LIBRARY = process.env.ORRERY_GO_OMAHA;
if (LIBRARY === undefined) console.log("skipped: ORRERY_GO_OMAHA names no checkout of go-omaha");

const folder = mkdtempSync(join(tmpdir(), "orrery-omaha-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Builds the client with the library; returns its path. */
async function build(library: string): Promise<string> {
  const name = "github.com/flatcar/go-omaha";
  const lines = ["module client", "go 1.24", `require ${name} v0.0.0`];
  writeFileSync(
    join(folder, "go.mod"),
    [...lines, `replace ${name} => ${resolve(library)}`, ""].join("\n"),
  );
  copyFileSync(path("../../testing/clients/omaha.go"), join(folder, "main.go"));
  await run("go", ["mod", "tidy"], { cwd: folder });
  await run("go", ["build", "-o", "client", "."], { cwd: folder });
  return join(folder, "client");
}

test.runIf(LIBRARY !== undefined)(
  "a host with go-omaha updates from a served cluster",
  async () => {
    const client = await build(LIBRARY ?? "");
    const loaded = loadScenario(path("../../../scenarios/first-light.yaml"));
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
    const scenario = withoutEnd(loaded.value);
    const ports = await reservePorts(scenario.hosts.map(() => 0));
    const cluster = await new Promise<ServedCluster>((opened, failed) => {
      const served: ServedCluster = new ServedCluster({
        scenario,
        seed: 1,
        plan: NO_FAULTS,
        speed: 1,
        ports,
        updatePort: 0,
        updateOpened: () => opened(served),
        failed,
      });
      served.start();
    });
    try {
      const action = { kind: "publish", channel: "stable", version: "1010.0.0" } as const;
      cluster.world.intervene({ kind: "action", action });
      const words = [`http://${cluster.updateAddress}`, "my-host", "1000.0.0"];
      const { stdout } = await run(client, words);
      expect(stdout).toBe("offered 1010.0.0\ndownloaded\nomaha: update status noupdate\n");
    } finally {
      await cluster.stop();
    }
  },
);

test.runIf(LIBRARY !== undefined)(
  "a host with go-omaha updates from orrery update-service",
  async () => {
    const client = await build(LIBRARY ?? "");
    const { url, api } = await serviceWithRelease(join(folder, "data"));
    const { stdout } = await run(client, [url, "my-host", "1000.0.0"]);
    expect(stdout).toBe("offered 1010.0.0\ndownloaded\nomaha: update status noupdate\n");
    const { application } = await api(`GET ${GROUP}/instances/my-host`);
    expect(application).toMatchObject({ version: "1010.0.0", status: 4 });
  },
);
