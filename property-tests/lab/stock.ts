/**
 * Counts false alarms of the baseline. It reboots hosts with stock servers by `orrery rollout`, which must never halt.
 *
 *     node --import tsx property-tests/lab/stock.ts [ROUNDS] [HOSTS]
 *
 * With 0 rounds the hosts stay up, for `npm run lab` with the `ORRERY_LAB_DIR` that is printed.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { MILLISECOND } from "../../core/kernel/index.js";
import { STEADY } from "../../core/operate/status/index.js";
import { labCopyWith } from "./copy.js";
import { labDown, labKill, labUp } from "./lab.js";
import { labPlain } from "./packages.js";
import { labPaths, labSettings } from "./settings.js";
import { link, place, run } from "./shell.js";

const PACKAGES =
  "nginx postgresql redis-server haproxy cron podman crun netavark iptables busybox-static";

const PROGRAM = fileURLToPath(new URL("../../dist/bin/orrery.js", import.meta.url));

const usual = labSettings({ ORRERY_LAB_INSTANCE: "7", ...process.env });
const settings = labCopyWith({ ...usual, isInMemory: true }, "stock", PACKAGES, console.error);
const paths = labPaths(settings);

/** A site behind HAProxy, and a container that publishes a port. */
function furnish(disk: string): void {
  const enable = (name: string, settings: string): void => {
    place(disk, `units/${name}`, `[Service]\n${settings}\n`);
    link(disk, `units/multi-user.target.wants/${name}`, `../${name}`);
  };
  run("cp", "-a", join(paths.root, "var"), disk);
  const site = "listen site\n  bind :8080\n  server nginx 127.0.0.1:80 check\n";
  place(disk, "site.cfg", site);
  place(
    disk,
    "units/haproxy.service.d/site.conf",
    "[Service]\nExecStart=\nExecStart=haproxy -Ws -f /etc/haproxy/haproxy.cfg -f /disk/site.cfg\n",
  );
  mkdirSync(join(disk, "image/bin"), { recursive: true });
  run("cp", join(paths.root, "bin/busybox"), join(disk, "image/bin"));
  place(disk, "containers.conf", "[containers]\nkeyring=false\ndefault_ulimits=[]\n");
  const podman =
    "podman --storage-driver vfs --root /var/lib/web --runroot /run/web run --replace --name web --cgroups disabled -p 8081:80";
  enable(
    "web.service",
    `Environment=CONTAINERS_CONF=/disk/containers.conf\nTimeoutStopSec=1\nExecStart=${podman} --rootfs /disk/image /bin/busybox httpd -f`,
  );
}

const [rounds = 5, count = 4] = process.argv.slice(2).map(Number);
await labDown(settings);
const hosts = await labUp(settings, count, console.error);
for (const { name } of hosts) {
  await labKill(settings, name);
  furnish(join(paths.host(name), "disk"));
}
await labPlain(settings, hosts);
const onAll = (script: string): string[] =>
  hosts.map(({ name }) => run("ssh", "-F", paths.sshConfig, name, script));
// A server that doesn't run would raise no alarm.
const SERVERS = "nginx postgresql@15-main redis-server haproxy web";
onAll(
  `systemctl is-system-running --wait; for s in ${SERVERS}; do systemctl is-active $s || exit; done`,
);
place(paths.hosts, "policy.yaml", "soak: 0s\nreboot: { healthy: { within: 60s } }\n");
const rollout = [
  ...["rollout", "--apply", "--rehearse-for", "1ms", "--policy", join(paths.hosts, "policy.yaml")],
  ...["--hosts", paths.hostList, "--ssh-config", paths.sshConfig],
];
let alarms = 0;
for (let round = 1; round <= rounds; round++) {
  await sleep(STEADY / MILLISECOND);
  onAll("touch /run/reboot-required; rm -f /disk/rauc/orrery/note");
  const words = [PROGRAM, ...rollout, "--out", join(paths.hosts, `${round}.orlog`)];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  if (status !== 0) alarms++;
  console.log(`round ${round}: ${status === 0 ? stdout.match(/^Done.*/m) : stdout + stderr}`);
}
if (rounds === 0) console.log(`ORRERY_LAB_DIR=${settings.directory} ORRERY_LAB_INSTANCE=7`);
else {
  console.log(`${onAll("cat /disk/rauc/orrery/note")[0]}${alarms} of ${rounds} rollouts halted`);
  await labDown(settings);
}
process.exitCode = alarms === 0 ? 0 : 1;
