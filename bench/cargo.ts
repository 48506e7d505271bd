import { spawnSync } from "node:child_process";
import { cpSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Builds a crate of `peers`, and calls `use` with the folder of its programs. If the build fails, it prints that the peers are skipped.
 * It builds in a copy, so that the tree gets no lock file.
 */
export function withCrate(
  name: string,
  variables: Readonly<Record<string, string>>,
  use: (programs: string) => void,
): void {
  using folder = mkdtempDisposableSync(join(tmpdir(), `orrery-${name}-`));
  cpSync(new URL(`peers/${name}`, import.meta.url), folder.path, { recursive: true });
  const { error, status, stderr } = spawnSync("cargo", ["build", "--release", "--quiet"], {
    cwd: folder.path,
    env: { ...process.env, ...variables },
    encoding: "utf8",
  });
  if (error !== undefined) console.log("  the peers are skipped: no cargo on this machine");
  else if (status !== 0)
    console.log(`  the peers are skipped: cargo build failed: ${stderr.trim()}`);
  else use(join(process.env.CARGO_TARGET_DIR ?? join(folder.path, "target"), "release"));
}
