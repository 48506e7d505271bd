import { rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { LAB_APT, labDown, labPackage, labPlain, labUp } from "../lab/index.js";
import { whyNot } from "./needs.js";
import { until } from "./program.js";
import { RolloutLab, settings } from "./rollout-lab.js";

const APT = `apt-get ${LAB_APT}`;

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
    writeFileSync(lab.path("policy.yaml"), policy);
    return lab.rollout("--apply", "--out", lab.path("log"), "--rehearse-for", "1ms", ...words);
  }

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

  test("a mirror that does not answer halts the patch, until the policy accepts that", async () => {
    await lab.onAll("echo deb http://127.0.0.1:9/ ./ >/var/dead.list");
    const update = "apt-get -o Dir::Etc::SourceList=/var/dead.list -o Acquire::Retries=0 update";
    const { code, done, detail } = await apply(`install: ${update}\n`).finish();
    expect({ code, done }).toEqual({ code: 1, done: 0 });
    expect(detail).toContain("Some index files failed to download");
    const lenient = `install: ${update} -o APT::Update::Error-Mode=persistent\n`;
    expect(await apply(lenient, "--retry").finish()).toMatchObject({ code: 0, done: 2 });
  });

  test("without a gate, what the reboot loses halts after one host", async () => {
    await lab.onAll(`set -e; mkdir -p /disk/units/multi-user.target.wants /var/data; cd /disk/units
printf '[Service]\\nExecStartPre=test -e /run/ok\\nExecStart=sleep infinity\\n' >fails.service
printf '[Service]\\nExecStart=sleep infinity\\n' >by-hand.service
ln -s ../fails.service multi-user.target.wants/
touch /run/ok /run/reboot-required
systemctl daemon-reload; systemctl start fails by-hand
systemd-run systemd-socket-activate -l 8443 true
mount -t tmpfs tmpfs /var/data`);
    const boots = lab.countBoots();
    const { code, detail } = await apply("reboot: { healthy: { within: 6s } }\n").finish();
    for (const lost of ["fails.service", "by-hand.service", "mount /var/data", "port 8443"])
      expect(detail).toContain(lost);
    expect([code, boots()]).toEqual([1, [1, 0]]);
  });
});
