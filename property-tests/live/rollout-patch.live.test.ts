import { rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parseNote, readStatus } from "../../adapters/twin/status/index.js";
import { lostFrom } from "../../core/operate/rollout/index.js";
import { LAB_APT, labDown, labPackage, labPlain, labUp } from "../lab/index.js";
import { whyNot } from "./needs.js";
import { Orrery, until } from "./program.js";
import { paths, RolloutLab, settings } from "./rollout-lab.js";

const APT = `apt-get ${LAB_APT}`;

/** Prints what has changed since the mark, except the traces of a login. PAM replaces the message of the day in /run. */
const CHANGED = `find /run /etc /var /tmp /root /disk -cnewer /run/mark 2>/dev/null |
  grep -vE '/log/|^/run(/utmp|/motd.dynamic)?$'`;

describe.skipIf(whyNot("lab") !== null)("two hosts of Debian without slots", () => {
  let lab: RolloutLab;

  beforeAll(async () => {
    await labDown(settings);
    lab = new RolloutLab(await labUp(settings, 2, console.log));
    await labPlain(settings, lab.hosts);
  });

  afterAll(async () => {
    await labDown(settings);
    rmSync(lab.folder, { recursive: true, force: true });
  });

  function apply(policy: string, ...words: string[]) {
    writeFileSync(lab.path("policy.yaml"), `soak: 0s\n${policy}`);
    return lab.rollout("--apply", "--out", lab.path("log"), "--rehearse-for", "1ms", ...words);
  }

  test("status and a rollout without --apply write nothing on a host", async () => {
    await lab.onAll("touch /run/mark; sleep 0.1");
    const hosts = ["--hosts", paths.hostList, "--ssh-config", paths.sshConfig];
    expect(await new Orrery("status", ...hosts).exit()).toBe(0);
    const hooks = "before: touch /run/before, booted: touch /run/booted, after: touch /run/after";
    const gates = "healthy: { unit: app.service, port: 22 }";
    writeFileSync(lab.path("policy.yaml"), `install: touch /run/x\nreboot: { ${hooks}, ${gates} }`);
    expect(await lab.rollout("--rehearse-for", "1ms").exit()).toBe(0);
    expect(await lab.onAll(CHANGED)).toEqual(["", ""]);
  });

  test("apt-get patches each host once, although the driver is killed during it", async () => {
    labPackage(settings, lab.hosts, "1", "");
    await lab.onAll(`${APT} update && ${APT} -y install shop`);
    labPackage(settings, lab.hosts, "2", "touch /run/begun; sleep 3; touch /run/reboot-required");
    const install = `echo x >>/var/runs && ${APT} update && ${APT} -y dist-upgrade`;
    const policy = `install: ${install}\nreboot: { lock_expires: 2s }\n`;
    const boots = lab.countBoots();
    const first = apply(policy);
    await until(30, "the patch", async () => (await lab.run("h1", "ls /run/begun")) !== "");
    await first.end("SIGKILL");
    expect(await apply(policy).finish()).toMatchObject({ code: 0, done: 2 });
    const state = "cat /var/runs; dpkg --audit; dpkg -s shop | grep -E '^(Status|Version)'";
    expect(await lab.onAll(state)).toEqual(
      Array(2).fill("x\nStatus: install ok installed\nVersion: 2\n"),
    );
    expect(boots()).toEqual([1, 1]);
  });

  test("a new library is listed before, runs afterwards, and is in the report", async () => {
    await lab.onAll(`set -e; mkdir -p /var/local /disk/units/multi-user.target.wants; cd /disk/units
printf '[Mount]\\nWhat=/var/local\\nWhere=/usr/local\\nOptions=bind\\n' >usr-local.mount
printf '[Unit]\\nRequiresMountsFor=/usr/local\\n[Service]\\nEnvironment=LD_PRELOAD=/usr/local/lib/libshop.so\\nExecStart=sleep infinity\\n' >till.service
ln -s ../till.service multi-user.target.wants/; systemctl daemon-reload; systemctl start usr-local.mount`);
    const install = `${APT} update && ${APT} -y dist-upgrade`;
    labPackage(settings, lab.hosts, "3", "", true);
    await lab.onAll(`${APT} update && ${APT} -y install shop && systemctl start till`);
    labPackage(settings, lab.hosts, "4", "echo migrating; sleep 2", true);
    await lab.run("h2", `${install} && systemctl restart till`);
    writeFileSync(lab.path("policy.yaml"), `soak: 0s\ninstall: ${install}\n`);
    await lab.onAll("touch /run/mark; sleep 0.1");
    const preview = lab.rollout("--rehearse-for", "1ms");
    expect(await preview.exit()).toBe(0);
    expect(preview.output).toContain(
      '"hosts":[{"host":"h1","packages":["shop 3 → 4"]},{"host":"h2","packages":[]}]',
    );
    expect(await lab.onAll(`${CHANGED} | grep -v '/var/tmp$'`)).toEqual(["", ""]);
    const boots = lab.countBoots();
    const patch = apply(`install: ${install}\n`);
    expect(await patch.finish()).toMatchObject({ code: 0, done: 2 });
    expect(patch.errorOutput).toContain("h1 | migrating");
    expect(boots()).toEqual([1, 0]);
    const mapped = "grep -ho 'libshop.*' /proc/[0-9]*/maps | sort -u";
    expect(await lab.onAll(mapped)).toEqual(["libshop.so\n", "libshop.so\n"]);
    const report = new Orrery("report", lab.path("log"), "--markdown");
    await report.exit();
    expect(report.output).toContain("| shop 3 → 4 | h1 |");
    expect(report.output).toContain("| h2 | not changed |");
  });

  test("a service that has failed for good halts the patch at once, with its journal", async () => {
    await lab.onAll(`printf '[Service]\\nExecStart=sh /run/stall\\n' >/run/systemd/system/stall.service
echo 'exec sleep infinity' >/run/stall; systemctl daemon-reload; systemctl start stall`);
    const install = "echo 'echo no licence; exit 1' >/run/stall; systemctl restart stall";
    const patch = apply(`install: ${install}\n`, "--only", "h1", "--accept", "next-boot");
    const { code } = await patch.finish();
    await lab.onAll("systemctl stop stall; systemctl reset-failed; rm /disk/rauc/orrery/note");
    expect(code).toBe(1);
    expect(patch.output).toMatch(/"rollout.journal".*no licence/);
  }, 90_000);

  test("a mirror that does not answer halts the patch, until the policy accepts that", async () => {
    await lab.onAll("echo deb http://127.0.0.1:9/ ./ >/var/dead.list");
    const update = "apt-get -o Dir::Etc::SourceList=/var/dead.list -o Acquire::Retries=0 update";
    const { code, done, detail } = await apply(`install: ${update}\n`).finish();
    expect({ code, done }).toEqual({ code: 1, done: 0 });
    expect(detail).toContain("Some index files failed to download");
    const lenient = `install: ${update} -o APT::Update::Error-Mode=persistent\n`;
    expect(await apply(lenient, "--retry").finish()).toMatchObject({ code: 0, done: 2 });
  });

  test.each([
    ["exits by design", "exit 0", "1", 0],
    ["waits for its next crash", "exit 1", "3", 1],
    ["runs between its crashes", "sleep 2; exit 1", "0", 1],
  ])("after a patch, a service behind a socket %s", async (_, command, delay, code) => {
    await lab.onAll(`set -e; cd /run/systemd/system; name=shop-${delay}
echo 'exec sleep infinity' >/run/shop
printf '[Socket]\\nListenStream=/run/%s.sock\\n' $name >$name.socket
printf '[Service]\\nExecStart=sh /run/shop\\nRestart=always\\nRestartSec=${delay}.5\\n[Unit]\\nStartLimitIntervalSec=0\\n' >$name.service
systemctl daemon-reload; systemctl start $name.socket $name`);
    const install = `echo '${command}' >/run/shop; systemctl restart shop-${delay}; sleep 3`;
    const policy = `install: ${install}\nreboot: { healthy: { within: 6s } }\n`;
    const ended = await apply(policy, "--only", "h1", "--accept", "next-boot").finish();
    await lab.onAll(`systemctl stop shop-${delay}.socket shop-${delay}; rm /disk/rauc/orrery/note`);
    expect([ended.code, ended.detail]).toEqual([
      code,
      code === 0 ? "" : `shop-${delay}.service was up before the update, but not now`,
    ]);
  });

  test("without a gate, what the reboot loses halts after one host", async () => {
    await lab.onAll(`set -e; mkdir -p /disk/units/multi-user.target.wants /var/data; cd /disk/units
printf '[Service]\\nExecStartPre=test -e /run/ok\\nExecStart=sleep infinity\\n' >fails.service
printf '[Service]\\nExecStart=sleep infinity\\n' >by-hand.service
printf '[Timer]\\nOnActiveSec=1d\\nUnit=systemd-tmpfiles-clean.service\\n' >by-hand.timer
printf '[Service]\\nExecStart=sh -c "test -e /run/ok && tail -f /dev/null & exec sleep infinity"\\n' >boss.service
ln -s ../fails.service ../boss.service multi-user.target.wants/
touch /run/ok /run/reboot-required
systemctl daemon-reload; systemctl start fails by-hand boss
systemd-run systemd-socket-activate -l 8443 true
systemd-run systemd-socket-activate -d -l 8125 true
systemctl start by-hand.timer
ip address add 10.5.0.1/24 dev host0; ip route add blackhole 10.8.0.0/16
mount -t tmpfs tmpfs /var/data
sleep 30`);
    const policy = "reboot: { healthy: { within: 6s } }\n";
    const boots = lab.countBoots();
    const { code, detail } = await apply(policy, "--accept", "next-boot").finish();
    expect(detail).toMatch(/up before the update, but not now/);
    const note = parseNote(await lab.run("h1", "cat /disk/rauc/orrery/note"));
    const { status } = await readStatus(lab.shell("h1"), "h1", { baseline: true });
    expect(status && lostFrom(note?.baseline, status)).toEqual([
      "by-hand.service",
      "by-hand.timer",
      "fails.service",
      "mount /var/data",
      "program tail in boss.service",
      "port 8443/tcp on ::",
      "port 8125/udp on ::",
      "address 10.5.0.1/24",
      "route blackhole 10.8.0.0/16",
    ]);
    expect([code, boots()]).toEqual([1, [1, 0]]);
  });
});
