import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Certificate } from "../server.js";

export const HAS_OPENSSL: boolean = spawnSync("openssl", ["version"]).status === 0;

/** Writes a new self-signed certificate for loopback into a folder, as the files `cert` and `key`. */
export function certificateIn(folder: string): Certificate {
  const kind = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=web";
  const words = `${kind} -addext subjectAltName=IP:127.0.0.1 -keyout key -out cert`;
  execFileSync("openssl", words.split(" "), { cwd: folder, stdio: "ignore" });
  return { cert: readFileSync(join(folder, "cert")), key: readFileSync(join(folder, "key")) };
}
