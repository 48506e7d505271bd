import { chownSync, copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { BOOT_ATTEMPTS } from "./firmware.js";
import { type LabHost, type LabSettings, labPaths } from "./settings.js";
import { link, place } from "./shell.js";

/** Writes the disk of a new container: an image in slot A, an empty slot B, and the boot state. */
export function writeSlots(disk: string, image: string): void {
  place(disk, "B.img", "");
  copyFileSync(image, join(disk, "A.img"));
  place(disk, "primary", "A\n");
  // The first boot uses one attempt, and counts as good.
  place(disk, "A.left", `${BOOT_ATTEMPTS + 1}\n`);
  place(disk, "B.left", "0\n");
}

/** Writes what a host keeps across releases: `/var` with the journal, RAUC's data, and the settings of its etcd member. */
export function writeData(
  settings: LabSettings,
  disk: string,
  host: LabHost,
  members: readonly LabHost[],
): void {
  for (const folder of ["rauc", "var/log/journal", "var/lib/etcd"]) {
    mkdirSync(join(disk, folder), { recursive: true });
  }
  link(disk, "var/run", "../run");
  if (members.length === 0) return;
  const users = readFileSync(join(labPaths(settings).root, "etc/passwd"), "utf8");
  const [, user, group] = /^etcd:[^:]*:(\d+):(\d+)/m.exec(users) ?? [];
  chownSync(join(disk, "var/lib/etcd"), Number(user), Number(group));
  const [peer, client] = [`http://${host.address}:2380`, `http://${host.address}:2379`];
  const flags = {
    NAME: host.name,
    INITIAL_CLUSTER: members.map(({ name, address }) => `${name}=http://${address}:2380`).join(),
    LISTEN_PEER_URLS: peer,
    INITIAL_ADVERTISE_PEER_URLS: peer,
    LISTEN_CLIENT_URLS: `${client},http://127.0.0.1:2379`,
    ADVERTISE_CLIENT_URLS: client,
    ENABLE_V2: "true",
    // Twice the defaults, because the hosts share the processors of one machine.
    HEARTBEAT_INTERVAL: "200",
    ELECTION_TIMEOUT: "2000",
  };
  const lines = Object.entries(flags).map(([name, value]) => `ETCD_${name}=${value}\n`);
  place(disk, "etcd.env", lines.join(""));
}
