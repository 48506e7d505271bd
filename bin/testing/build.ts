import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { TestProject } from "vitest/node";
import { bundle } from "../build/build.js";
import { builtFolder } from "./built.js";
import { bundleInPlace } from "./bundle-in-place.js";

declare module "vitest" {
  interface ProvidedContext {
    /** The built package: what `dist` has, and a `package.json`. */
    readonly built: string;
    /** `orrery.js`, built from this tree. */
    readonly program: string;
  }
}

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** Marks a folder of `buildAhead`. */
const KEPT = ".kept";

/** The sources of the web interface, which `dashboardAssets` bundles when a test needs them. */
const BROWSER = "viz/dashboard/browser";

/** What the lab puts onto its hosts. */
const LAB_FILES = ["guard", "property-tests/lab/etcd"];

/** Each thread loads its modules again, which takes longer than what most tests ask of it. */
const THREADS = [
  "sim/runs/runners/worker.js",
  "sim/plan/plan-worker.js",
  "sim/plan/service-worker.js",
  "sim/programs/node/process/vite-thread.js",
];

/**
 * Builds the package outside the tree, once for all tests, and deletes it when they are done. Types are not checked,
 * because `npm run typecheck` does that.
 */
export default async function setup(project: TestProject): Promise<() => void> {
  const folder = builtFolder();
  const isKept = existsSync(join(folder, KEPT));
  // Projects share the folder.
  if (!existsSync(join(folder, "package.json"))) {
    await buildModules(folder);
    project.onTestsRerun(() => compile(folder));
  }
  if (project.name === "program" || project.name.startsWith("live")) {
    if (!existsSync(join(folder, "dist"))) await buildProgram(folder);
    project.onTestsRerun(() => buildProgram(folder));
    project.provide("built", folder);
    project.provide("program", join(folder, "dist", "bin", "orrery.js"));
  }
  return () => void (isKept || rmSync(folder, { recursive: true, force: true }));
}

/** Builds all of it for several runs of Vitest, which find the folder in `ORRERY_BUILT` and leave it there. */
export async function buildAhead(folder: string): Promise<void> {
  mkdirSync(folder);
  await buildModules(folder);
  await buildProgram(folder);
  writeFileSync(join(folder, KEPT), "");
}

async function buildModules(folder: string): Promise<void> {
  const link = (path: string): void =>
    symlinkSync(join(ROOT, path), join(folder, path), "junction");
  copyFileSync(join(ROOT, "package.json"), join(folder, "package.json"));
  for (const path of ["node_modules", "scenarios"]) link(path);
  await compile(folder);
  for (const path of [BROWSER, "samples", "sim/go/overlay", ...LAB_FILES]) link(path);
}

function buildProgram(folder: string): Promise<void> {
  return bundle(join(folder, "dist"), { "bin/reused-main": "bin/testing/reused-main.ts" });
}

async function compile(folder: string): Promise<void> {
  const compiler = join(ROOT, "node_modules", "tsc7", "bin", "tsc");
  const config = ["-p", join(ROOT, "tsconfig.build.json"), "--outDir", folder, "--noCheck"];
  const leaveOut = ["--declaration", "false", "--emitDeclarationOnly", "false"];
  execFileSync(process.execPath, [compiler, ...config, ...leaveOut], { stdio: "inherit" });
  await bundleInPlace({
    entryPoints: THREADS.map((file) => join(folder, file)),
    outdir: folder,
    outbase: folder,
    allowOverwrite: true,
  });
}
