/** The programs of the lab, which are downloaded once. Nothing is installed on this machine. */
import { existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { cacheRoot } from "../../sim/cache/index.js";
import { aptIn, output, unpackAll } from "../testing/debian.js";

const OF_NEWER_DEBIAN = ["docker.io", "docker-cli", "containerd", "tini"];
/** The newer ones need a newer glibc. */
const OF_THIS_DEBIAN = ["runc", "iptables", "libxtables12", "libmnl0", "libnftnl11"];

/** Returns the folder that `enclose.sh` takes. */
export function provideKit(): string {
  const kit = join(cacheRoot(), "docker-lab");
  if (existsSync(join(kit, "bin/iptables"))) return kit;
  rmSync(kit, { recursive: true, force: true });
  output("micromamba", ["create", "-q", "-y", "-p", kit, "-c", "conda-forge", "docker-compose=5"]);
  const downloads = join(kit, "downloads");
  mkdirSync(downloads);
  const apt = aptIn(join(downloads, "apt"), "amd64");
  output("apt-get", [...apt, "update"]);
  output("apt-get", [...apt, "download", ...OF_NEWER_DEBIAN], downloads);
  output("apt-get", ["-qq", "download", ...OF_THIS_DEBIAN], downloads);
  unpackAll(downloads, join(kit, "debian"));
  rmSync(downloads, { recursive: true });
  symlinkSync("../debian/usr/sbin/xtables-nft-multi", join(kit, "bin/iptables"));
  return kit;
}
