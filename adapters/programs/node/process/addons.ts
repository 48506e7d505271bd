/** An addon calls the real kernel. No fault reaches its files, and each run would find those of the runs before. */

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { HAS_NATIVE_ENGINE } from "../../../../sim/images/index.js";
import { follows } from "../../../../sim/scenario/index.js";
import {
  kept,
  outside,
  type Process,
  replace,
  type SimulatedProcess,
} from "../../runtime/index.js";

/** Among the names of functions in its binary. A store syncs; others may only read a file or write a log. */
const SYNCS = /(?:fsync|fdatasync|msync|sqlite3_open(?:_v2)?|rocksdb_open|mdb_env_open)\0/;
const OPENS = /\0_?(?:f?open|openat|creat|uv_fs_open)(?:64)?\0|basic_(?:filebuf|o?fstream)/;

const withFiles = new Map<string, boolean>();

function keepsFiles(path: string): boolean {
  const names = outside(() => readFileSync(path, "latin1"));
  return SYNCS.test(names) || (HAS_NATIVE_ENGINE && OPENS.test(names));
}

/** Call it before an addon is loaded. @throws Error in the first run of a check, which then moves the line to the native engine */
export function admitAddon({ run, host, unit, node }: Process, path: string): void {
  const { scenario } = run.simulation;
  if (!follows(scenario, "reports-addons")) return;
  const { workload, procfile, allowUntested } = scenario;
  const owner = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1];
  const file = owner === undefined ? basename(path) : `${basename(path)} of ${owner}`;
  const hasFiles = kept(withFiles, path, () => keepsFiles(path));
  const isStopped =
    hasFiles &&
    workload?.isFirstRun === true &&
    procfile?.hosts.includes(host) === true &&
    !allowUntested?.includes("addons");
  run.record(host, "program.addon", { unit, file, hasFiles, ...(isStopped && { isStopped }) });
  if (!isStopped) return;
  const advice =
    "Only the native engine, on Linux with amd64, can test it. Allow addons as untested to let it use your real files";
  run.violate(
    "program-limit",
    `${host} loads the addon ${file}, which makes file calls of its own. ${advice}`,
    node,
  );
  throw new Error(`the addon ${file} is not simulated`);
}

/** Some packages, such as Prisma, load their addons without `require`. */
export function installAddons(): void {
  const { dlopen } = process;
  replace(process, "dlopen", (owner: SimulatedProcess, ...given: Parameters<typeof dlopen>) => {
    admitAddon(owner, given[1]);
    dlopen(...given);
  });
}
