import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LogCreator } from "../../../core/kernel/index.js";

/** What {@link thisProgram} returns in a bundle, which lacks the files that it reads. */
declare const ORRERY_PROGRAM: Program | undefined;

/**
 * The folders whose code decides how a run goes and how it is judged: the simulator, and all that the thread of programs loads. The import test keeps
 * this list complete.
 */
export const DECISIVE: readonly string[] = [
  "core",
  "sim",
  "viz/analysis",
  "check/thread",
  "check/client",
  "check/web/client",
  "adapters/serve/members",
  "adapters/protocols/etcd",
  "adapters/clients",
];

/** The folders whose code decides what an index says about a log. */
const INDEXING = ["core", "viz/analysis/timeline", "adapters/files/orlog"];

/** The running program. */
export interface Program extends LogCreator {
  /** Fingerprint of the code that computes indexes of logs. */
  readonly indexing: string;
}

let known: Program | null = null;

/** The running program. The logs that it writes name its version and its build. */
export function thisProgram(): Program {
  if (typeof ORRERY_PROGRAM !== "undefined") return ORRERY_PROGRAM;
  known ??= {
    version: packageVersion(),
    build: fingerprint(DECISIVE),
    indexing: fingerprint(INDEXING),
  };
  return known;
}

/** True if both are the same build, which gives the same runs. */
export function isSameBuild(one: LogCreator | null, other: LogCreator): boolean {
  return one !== null && one.version === other.version && one.build === other.build;
}

/** `version 0.1.0 (build 9d41c2f0)`. Logs of format 1 don't name their creator. */
export function describeProgram(program: LogCreator | null): string {
  return program === null
    ? "an earlier version (log format 1)"
    : `version ${program.version} (build ${program.build})`;
}

const HERE = fileURLToPath(import.meta.url);
const ROOT = join(dirname(HERE), "..", "..", "..");

function packageVersion(): string {
  const text = readFileSync(join(ROOT, "package.json"), "utf8");
  return (JSON.parse(text) as { readonly version: string }).version;
}

/**
 * A hash of the code, because two builds of one version may differ. It includes the lock file, because libraries such as a parser
 * of HTTP/2's headers are bundled. Only a checkout has that file, and an installed package has its hash from the build.
 */
function fingerprint(folders: readonly string[]): string {
  const hash = createHash("sha256");
  for (const folder of folders) addFolder(hash, join(ROOT, folder));
  const lockFile = join(ROOT, "package-lock.json");
  if (existsSync(lockFile)) hash.update(readFileSync(lockFile));
  return hash.digest("hex").slice(0, 8);
}

/** Go's overlay counts too, because it is compiled into users' programs. */
const isCode = (name: string): boolean =>
  [extname(HERE), ".go"].includes(extname(name)) && !name.includes(".test.");

function addFolder(hash: ReturnType<typeof createHash>, folder: string): void {
  const entries = readdirSync(folder, { withFileTypes: true });
  entries.sort((left, right) => (left.name < right.name ? -1 : 1));
  for (const entry of entries) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) addFolder(hash, path);
    else if (isCode(entry.name)) hash.update(entry.name).update(readFileSync(path));
  }
}
