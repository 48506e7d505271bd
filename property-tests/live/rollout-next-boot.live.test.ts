import { rmSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parseNote, readStatus } from "../../adapters/twin/status/index.js";
import { lostFrom } from "../../core/operate/rollout/index.js";
import { labDown, labPlain, labUp } from "../lab/index.js";
import { whyNot } from "./needs.js";
import { Orrery } from "./program.js";
import { paths, RolloutLab, settings } from "./rollout-lab.js";

/** A host of the lab keeps the units in /disk/units, and loses all changes to /etc. */
const TOOLS = `set -e; mkdir -p /disk/units/multi-user.target.wants; cd /disk/units
SLEEP='[Service]\\nExecStart=sleep infinity\\n'
kept() { printf "$2" >$1; systemctl daemon-reload; }
enabled() { ln -s ../$1 multi-user.target.wants/; kept "$@"; systemctl start $1; }`;

interface Way {
  readonly script: string;
  /** What is named before the reboot; null if nothing is. */
  readonly named: string | null;
  /** What the baseline misses afterwards, if that is another name. */
  readonly lost?: string;
}

/** The last six are from the public reports that they name. */
const WAYS: readonly Way[] = [
  { script: `kept by-hand.service "$SLEEP"; systemctl start by-hand`, named: "by-hand.service" },
  {
    script: `enabled gone.service "$SLEEP"; rm gone.service; systemctl daemon-reload`,
    named: "gone.service",
  },
  { script: "mkdir /var/data; mount -t tmpfs tmpfs /var/data", named: "mount /var/data" },
  { script: "ip address add 10.5.0.1/24 dev host0", named: "address 10.5.0.1/24" },
  { script: "ip route add 10.8.0.0/16 via 10.5.0.9", named: "route 10.8.0.0/16 via 10.5.0.9" },
  {
    script: "setsid -f systemd-socket-activate -l 8443 true </dev/null >/dev/null 2>&1",
    named: "program systemd-socket-",
    lost: "port 8443/tcp on ::",
  },
  {
    // sonic-net/sonic-buildimage#17327: a dependency fails at its first attempt, and only it is tried again.
    script: `kept db.service '[Service]\\nExecStartPre=sh -c "test -e /run/tried || ! touch /run/tried"\\nExecStart=sleep infinity\\nRestart=always\\n'
touch /run/tried; enabled cause.service "[Unit]\\nRequires=db.service\\nAfter=db.service\\n$SLEEP"`,
    named: null,
    lost: "cause.service",
  },
  {
    // berthubert/galmon#23: the working directory was made by hand in /run.
    script: `mkdir /run/ubx; enabled ubx.service "\${SLEEP}WorkingDirectory=/run/ubx\\n"`,
    named: "ubx.service",
  },
  {
    // crc-org/snc#349: a device that no boot creates. A bridge stands for its dummy, which needs a module.
    script: "ip link add eth10 type bridge; ip address add 192.168.126.11/24 dev eth10",
    named: null,
    lost: "address 192.168.126.11/24",
  },
  {
    // zonemaster/zonemaster-backend#565: the folder of the PID file was made by hand in /run.
    script: `mkdir /run/zm; enabled zm.service '[Service]\\nType=forking\\nPIDFile=/run/zm/pid\\nExecStart=start-stop-daemon -S -b -m -p /run/zm/pid -a /bin/sleep -- infinity\\nTimeoutStartSec=2\\n'`,
    named: null,
    lost: "zm.service",
  },
  {
    // minishift/minishift-centos-iso#83: the unit file is on a file system that does not last.
    script: `printf "\${SLEEP}[Install]\\nWantedBy=multi-user.target\\n" >/etc/systemd/system/live.service; systemctl enable -q --now live`,
    named: null,
    lost: "live.service",
  },
  {
    // crc-org/crc#2739: a socket is started, but not enabled.
    script: `kept crc.service "[Unit]\\nRequires=crc.socket\\n$SLEEP"
printf '[Socket]\\nListenStream=/run/crc.sock\\n[Install]\\nWantedBy=sockets.target\\n' >/etc/systemd/system/crc.socket; systemctl start crc.socket`,
    named: "crc.socket",
  },
];

const POLICY = "soak: 0s\nreboot: { healthy: { within: 6s } }\n";

describe.skipIf(whyNot("lab") !== null)("hosts that would not come back as they are", () => {
  let lab: RolloutLab;

  beforeAll(async () => {
    await labDown(settings);
    lab = new RolloutLab(await labUp(settings, 2, console.log), { policy: POLICY });
    await labPlain(settings, lab.hosts);
  });

  afterAll(async () => {
    await labDown(settings);
    rmSync(lab.folder, { recursive: true, force: true });
  });

  test("they do not begin, and with --accept each loss halts after one host", async () => {
    const scripts = WAYS.map(({ script }) => script).join("\n");
    const staged = `systemctl is-system-running --wait; sleep 2\n${TOOLS}\n${scripts}\ntouch /run/reboot-required; echo staged`;
    expect(await lab.onAll(staged)).toEqual(Array(2).fill("running\nstaged\n"));
    const named = WAYS.map((way) => way.named).filter((name) => name !== null);

    const status = new Orrery(
      "status",
      "--hosts",
      paths.hostList,
      "--ssh-config",
      paths.sshConfig,
      "--json",
    );
    expect(await status.exit()).toBe(1);
    const risks: { name: string }[] = JSON.parse(status.output).hosts[0].status.bootRisks;
    expect(risks.map(({ name }) => name).sort()).toEqual(named.sort());

    const boots = lab.countBoots();
    const apply = ["--apply", "--out", lab.path("log"), "--rehearse-for", "1ms"];
    const refused = lab.rollout(...apply);
    expect([await refused.exit(), boots()]).toEqual([2, [0, 0]]);
    expect(refused.errorOutput).toContain("--accept next-boot");

    const { code } = await lab.rollout(...apply, "--accept", "next-boot").finish();
    expect([code, boots()]).toEqual([1, [1, 0]]);
    const note = parseNote(await lab.run("h1", "cat /disk/rauc/orrery/note"));
    const { status: after } = await readStatus(lab.shell("h1"), "h1", { baseline: true });
    const lost = after === null ? [] : lostFrom(note?.baseline, after);
    expect(lost).toEqual(expect.arrayContaining(WAYS.map((way) => way.lost ?? way.named)));
  });
});
