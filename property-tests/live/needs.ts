import { existsSync } from "node:fs";
import { HAS_NATIVE_ENGINE } from "../../sim/images/index.js";
import { hasProgram, whyNoLab } from "../lab/index.js";
import { whyNoKubernetes } from "../oracles/kubernetes/lab.js";
import { postgresFolder } from "./postgres-server.js";

type Needs =
  | "etcd"
  | "lab"
  | "namespaces"
  | "postgres"
  | "pgbouncer"
  | "kubernetes"
  | "loop-disks"
  | "tmux"
  | "docker-compose"
  | "actionlint"
  | "rpm"
  | "dnf"
  | "dpkg"
  | "ansible"
  | "go"
  | "cc"
  | "c++"
  | "rustc"
  | "python3"
  | "busybox"
  | "patroni"
  | "socket-tools"
  | "databases";

/**
 * The reason why a live test cannot run here, in one line; null if it can. With ORRERY_WITNESS_REQUIRED=1,
 * which CI sets, a missing tool is a failure instead.
 */
export function whyNot(needs: Needs): string | null {
  const reason = missing(needs);
  if (reason !== null && process.env.ORRERY_WITNESS_REQUIRED === "1") {
    throw new Error(`ORRERY_WITNESS_REQUIRED=1, but ${reason}`);
  }
  if (reason !== null) console.log(`skipped: ${reason}`);
  return reason;
}

function missing(needs: Needs): string | null {
  if (needs === "kubernetes") return whyNoKubernetes();
  if (needs === "pgbouncer") return hasProgram(needs) ? whyNoQueue() : "PgBouncer is not installed";
  if (needs === "go") return hasProgram(needs) ? null : "Go is not installed";
  if (["cc", "c++", "rustc", "python3", "busybox", "patroni"].includes(needs))
    return whyNoNative(needs);
  if (needs === "socket-tools") return whyNoNative("cc", "ss", "netstat", "lsof");
  if (needs === "databases") return whyNoNative("redis-server", "mariadbd", "etcd") ?? whyNoQueue();
  if (["tmux", "docker-compose", "actionlint", "ansible", "rpm", "dpkg"].includes(needs))
    return hasProgram(needs) ? null : `${needs} is not installed`;
  if (needs === "dnf") {
    const missing = ["dnf", "rpmbuild", "createrepo_c"].find((program) => !hasProgram(program));
    if (missing !== undefined) return `${missing} is not installed`;
    return process.getuid?.() === 0 ? null : "it needs root";
  }
  if (needs === "loop-disks") return whyNoLoopDisks();
  if (needs === "postgres") return whyNoQueue();
  if (!hasProgram("etcd")) return "etcd is not installed";
  if (needs === "namespaces") return process.getuid?.() === 0 ? null : "namespaces need root";
  return needs === "lab" ? whyNoLab() : null;
}

function whyNoNative(...programs: string[]): string | null {
  if (!HAS_NATIVE_ENGINE) return "native programs need Linux on amd64 or arm64";
  const lacking = programs.find((program) => !hasProgram(program));
  return lacking === undefined ? null : `${lacking} is not installed`;
}

function whyNoQueue(): string | null {
  return postgresFolder() === null ? "PostgreSQL is not installed" : null;
}

export function whyNoLoopDisks(): string | null {
  if (process.getuid?.() !== 0 || !existsSync("/dev/loop-control"))
    return "loop devices need Linux and root";
  return hasProgram("mkfs.xfs") ? null : "xfsprogs is not installed";
}
