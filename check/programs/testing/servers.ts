import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Scenario } from "../../../sim/scenario/index.js";
import { type ClusterOptions, cluster } from "../../cluster/index.js";

export const REQUESTS = { ports: [8000], write: "PUT /{key} {value}", read: "GET /{key}" };

/** The scenario of a Procfile with these entries. It cannot run, because its files are removed. */
export function scenarioWith(hosts: readonly string[], options: ClusterOptions = {}): Scenario {
  const folder = mkdtempSync(join(tmpdir(), "orrery-"));
  const procfile = join(folder, "Procfile");
  try {
    for (const host of hosts) writeFileSync(join(folder, `${host}.mjs`), "setInterval(() => {});");
    writeFileSync(procfile, hosts.map((host) => `${host}: node ${host}.mjs\n`).join(""));
    return cluster(options).procfile(procfile).workload(REQUESTS).scenario;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
