import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "./shell.js";

/** 3.4 is Debian's. The others are built from their Go modules, in the versions that `etcd/LINE/go.mod` pins. */
export const ETCD_LINES = ["3.4", "3.5", "3.6"] as const;

export type EtcdLine = (typeof ETCD_LINES)[number];

type BuiltLine = Exclude<EtcdLine, "3.4">;

const PACKAGES = { etcd: "go.etcd.io/etcd/server/v3", etcdctl: "go.etcd.io/etcd/etcdctl/v3" };

/** The folder with `go.mod` and `go.sum` of a line. */
export const etcdModule = (line: BuiltLine): string =>
  join(dirname(fileURLToPath(import.meta.url)), "etcd", line);

/** Builds a program and returns its path. That takes minutes the first time, and then a second. @throws LabError */
export function buildEtcd(line: BuiltLine, program: keyof typeof PACKAGES): string {
  const path = join(etcdModule(line), "bin", program);
  const flags = ["-C", etcdModule(line), "-trimpath", "-buildvcs=false", "-o", path];
  run("go", "build", ...flags, PACKAGES[program]);
  return path;
}
