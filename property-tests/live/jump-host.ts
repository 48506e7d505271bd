import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type LabSettings, labPaths } from "../lab/index.js";

/**
 * Writes a configuration of ssh as operators have it, and returns its path. The aliases h1, h2, … log in as
 * `core`, who has sudo and a restricted key, through the alias `bastion`, which is root on `jump`.
 */
export function writeJumpConfig(
  settings: LabSettings,
  jump: { readonly address: string },
  folder: string,
): string {
  const path = join(folder, "ssh_config");
  const own = `Host bastion\n  HostName ${jump.address}\nHost h*\n  User core\n  ProxyJump bastion\n`;
  writeFileSync(path, own + readFileSync(labPaths(settings).sshConfig, "utf8"));
  return path;
}
