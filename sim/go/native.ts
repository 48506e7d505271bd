import { mkdtempSync, readFileSync, realpathSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { cacheFolder, sha256 } from "../cache/index.js";
import { keepBuild, prune } from "./cache.js";
import { Progress } from "./progress.js";
import { NATIVE, Toolchain } from "./toolchain.js";

async function open(path: string): Promise<{ go: Toolchain; target: string }> {
  const real = realpathSync(path);
  const isFile = statSync(real).isFile();
  return {
    go: await Toolchain.open(isFile ? dirname(real) : real),
    target: isFile ? `./${basename(real)}` : ".",
  };
}

/** Builds a `main` package or a single file as `go build` does, for the native engine. Returns the executable. @throws BuildError */
export async function buildGoNatively(path: string): Promise<string> {
  const { go, target } = await open(path);
  const name = basename(path, ".go");
  const work = mkdtempSync(join(cacheFolder("go", "work"), "build-"));
  const progress = new Progress(name);
  try {
    await go.read(
      ["build", "-trimpath", "-buildvcs=false", "-o", join(work, name), target],
      NATIVE,
    );
    return join(keepBuild(work, sha256(name + sha256(readFileSync(join(work, name))))), name);
  } finally {
    progress.end();
    rmSync(work, { recursive: true, force: true });
    prune();
  }
}

/** The packages of a program, apart from Go's own, whose C code a build for WebAssembly leaves out. */
export async function packagesWithCgo(path: string): Promise<string[]> {
  const { go, target } = await open(path);
  const format = "{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}";
  const { output } = await go.run(["list", "-e", "-deps", "-f", format, target], NATIVE);
  return output.split("\n").filter(Boolean);
}
