import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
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

/** The sources of the web interface, which `dashboardAssets` bundles when a test needs them. */
const BROWSER = "viz/dashboard/browser";

/** What the lab puts onto its hosts. */
const LAB_FILES = ["guard", "adapters/lab/etcd"];

/** Each thread loads its modules again, which takes longer than what most tests ask of it. */
const THREADS = ["sim/campaign/worker.js", "sim/plan/plan-worker.js", "sim/plan/service-worker.js"];

/**
 * Builds the package outside the tree, once for all tests, and deletes it when they are done. Types are not checked,
 * because `npm run typecheck` does that.
 */
export default async function setup(project: TestProject): Promise<() => void> {
  const folder = builtFolder();
  // Projects share the folder.
  if (!existsSync(join(folder, "package.json"))) {
    copyFileSync(join(ROOT, "package.json"), join(folder, "package.json"));
    symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"), "junction");
    symlinkSync(join(ROOT, "scenarios"), join(folder, "scenarios"), "junction");
    await compile(folder);
    for (const path of [BROWSER, "samples", "sim/go/overlay", ...LAB_FILES]) {
      symlinkSync(join(ROOT, path), join(folder, path), "junction");
    }
    project.onTestsRerun(() => compile(folder));
  }
  if (project.name === "program" || project.name === "live") {
    const dist = join(folder, "dist");
    bundle(dist, "bundle");
    project.onTestsRerun(() => bundle(dist, "bundle"));
    buildSync({ entryPoints: [join(ROOT, "bin/testing/reused-main.ts")], outdir: folder });
    project.provide("built", folder);
    project.provide("program", join(dist, "bin", "orrery.js"));
  }
  return () => rmSync(folder, { recursive: true, force: true });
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
