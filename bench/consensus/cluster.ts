import { copyFileSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Store } from "./mistakes.js";

/** A store as Orrery runs it. */
export interface Cluster {
  readonly store: Store;
  /** The value of `BUG`. The stores ignore names that they don't know, such as `none` and `read-none`. */
  readonly bug: string;
  /** Only views.mjs can have five. */
  readonly members: 3 | 5;
}

/** Calls `task` with a temporary folder that holds the cluster, and with the flags that `run` and `check` need there. */
export async function withCluster<T>(
  { store, bug, members }: Cluster,
  task: (folder: string, flags: readonly string[]) => T | Promise<T>,
): Promise<T> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-consensus-"));
  const program = `${store}.mjs`;
  copyFileSync(new URL(program, import.meta.url), join(folder.path, program));
  const lines = [..."abcde".slice(0, members)].map(
    (host, i) => `${host}: node ${program} ${i + 1}\n`,
  );
  writeFileSync(join(folder.path, "Procfile"), lines.join(""));
  const reads = bug.startsWith("read-")
    ? ["--read", "LGET {key}", "--properties", "linearizable"]
    : ["--read", "GET {key}"];
  return await task(folder.path, [
    ...["--procfile", "Procfile", "--env", `BUG=${bug}`, "--env", `MEMBERS=${members}`],
    ...["--ports", `6001-${6000 + members}`, "--write", "SET {key} {value}", ...reads],
  ]);
}
