/**
 * `run-bundled.ts FILE ARGUMENT…` runs a tool from its current sources, in about half the time that tsx takes. tsx loads
 * each module alone, and names each closure whenever it is created. For stack traces in the sources, run FILE with tsx.
 */
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { stop } from "esbuild";
import { bundleInPlace } from "./bundle-in-place.js";

const PACKAGES = fileURLToPath(new URL("../../node_modules", import.meta.url));

// The tool finds its arguments where it expects them.
process.argv.splice(1, 1);
const folder = mkdtempSync(join(tmpdir(), "orrery-tool-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
symlinkSync(PACKAGES, join(folder, "node_modules"), "junction");
await bundleInPlace({
  entryPoints: { main: process.argv[1] ?? "" },
  outdir: folder,
  outExtension: { ".js": ".mjs" },
});
await stop();
await import(pathToFileURL(join(folder, "main.mjs")).href);
