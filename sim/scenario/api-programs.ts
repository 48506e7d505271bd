/** The real programs behind the API of Kubernetes in a simulation. */
import { accessSync, appendFileSync, constants, readFileSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { cacheFolder, sha256 } from "../cache/index.js";
import type { ApiSpec } from "./spec/pods.js";
import { SPIN_PLACE } from "./spins.js";

/** `kubectl proxy` spares Orrery a client for TLS, whose real randomness would keep a run from repeating. */
export const API_PROGRAMS = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "etcd",
  "kubectl",
] as const;

const hashes = new Map<string, string>();

/** The PATH in which they are looked for. */
export const apiPath = (): string =>
  [process.env.ORRERY_KUBERNETES || [], process.env.PATH ?? []].flat().join(delimiter);

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** The hashes and the paths of those that this machine has, by name, and the names of the others. */
export function findApiPrograms(): {
  found: Record<string, string>;
  paths: Record<string, string>;
  missing: string[];
} {
  const folders = apiPath().split(delimiter);
  const found: Record<string, string> = {};
  const paths: Record<string, string> = {};
  for (const name of API_PROGRAMS) {
    const path = folders.map((folder) => join(folder, name)).find(isExecutable);
    if (path === undefined) continue;
    found[name] = hashes.get(path) ?? sha256(readFileSync(path));
    hashes.set(path, found[name]);
    paths[name] = resolve(path);
  }
  return { found, paths, missing: API_PROGRAMS.filter((name) => !(name in found)) };
}

const fileOfSpins = ({ programs }: ApiSpec): string =>
  join(cacheFolder("manifests", "spins"), sha256(JSON.stringify(programs)));

/**
 * kube-apiserver 1.34 spins once at its start, in client-go's watcher of events. Each command would find the same place again, and
 * need 10 s for that. So the place is kept for these builds of the programs, and a failure to keep it only costs that time.
 */
export function keepSpinOfApi(api: ApiSpec, place: string): void {
  try {
    appendFileSync(fileOfSpins(api), `${place}\n`);
  } catch {
    // The next command finds it again.
  }
}

export function keptSpinsOfApi(api: ApiSpec): string[] {
  try {
    const lines = readFileSync(fileOfSpins(api), "utf8").split("\n");
    return lines.filter((line) => SPIN_PLACE.test(line));
  } catch {
    return [];
  }
}
