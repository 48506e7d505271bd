import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, cluster } from "./index.js";

/** A cluster whose runs are cheap. */
export const small = (options: ClusterOptions = {}): Cluster =>
  cluster({ hosts: 1, duration: "12s", faults: "none", ...options });

/** A small cluster with copies of `app.mjs`, whose file lasts until the test ends. */
export function withProgram(text: string, options: ClusterOptions = {}, copies = 1): Cluster {
  const folder = mkdtempSync(join(tmpdir(), "orrery-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "app.mjs");
  writeFileSync(path, text);
  return small(options).program("app.service", path, { copies });
}

/** A program that makes these claims every second. */
export const saying = (...claims: string[]): string =>
  `setInterval(() => { for (const claim of ${JSON.stringify(claims)}) console.log("say " + claim); }, 1000);`;
