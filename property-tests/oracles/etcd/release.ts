import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buildEtcd, etcdModule } from "../../lab/index.js";
import type { Release } from "./real.js";

/** The release to compare with, or the reason in one line if it is missing. Builds 3.6, which Go does only once. */
export function findRelease(line: Release["line"]): Release | string {
  return line === "3.4" ? installed() : built();
}

/** 3.4 from the Linux distribution. */
function installed(): Release | string {
  const { status, stdout } = spawnSync("etcd", ["--version"], { encoding: "utf8" });
  if (status !== 0) return "etcd is not installed";
  const version = /etcd Version: (\S+)/.exec(stdout)?.[1] ?? "unknown";
  if (!version.startsWith("3.4.")) return `the etcd on the PATH is ${version}, not 3.4`;
  return { line: "3.4", program: "etcd", version };
}

/** 3.6 from its Go module, in the version that go.mod pins. */
function built(): Release | string {
  if (spawnSync("go", ["version"]).status !== 0) return "Go is not installed";
  const pinned = readFileSync(join(etcdModule("3.6"), "go.mod"), "utf8");
  const version = /go\.etcd\.io\/etcd\/server\/v3 v(\S+)/.exec(pinned)?.[1];
  if (version === undefined) throw new Error("go.mod does not list etcd");
  return { line: "3.6", program: buildEtcd("3.6", "etcd"), version };
}
