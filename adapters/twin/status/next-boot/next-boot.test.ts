import { describe, expect, test } from "vitest";
import { survey } from "../../../../core/operate/status/index.js";
import { parseStatus } from "../read.js";
import { lookAt, type MockHost, NOW, prints } from "../testing/mock-host.js";

/** The boot of a mock host has ended after 20 s, and it has run for 90,000 s. */
const TIMES = "UserspaceTimestampMonotonic=2000000\nFinishTimestampMonotonic=20000000";

const started = (from: number, to = from): string =>
  `InactiveExitTimestampMonotonic=${from}000000\nActiveEnterTimestampMonotonic=${to}000000`;

const ENABLED = "UnitFileState=enabled\nWantedBy=multi-user.target\nNeedDaemonReload=no";

function statusOf({ units = {}, files = {}, programs = {} }: MockHost) {
  const listed = Object.keys(units).map((name) => `${name} loaded active running Text`);
  const shown = Object.entries(units).map(([name, text]) => `Id=${name}\n${text}`);
  const systemctl = `case $* in
*timer,socket*) ${prints(listed.join("\n"))}
;; *FinishTimestamp*) ${prints(TIMES)}
;; *NeedDaemonReload* | *ControlGroup*) ${prints(shown.join("\n\n"))}
;; show*) printf 'Id=x\\nLoadState=not-found\\n';; get-default) cat "\${0%/*}/../default";; esac`;
  const all = { systemctl, dpkg: "", ...programs };
  const output = lookAt({ files: { default: "", ...files }, programs: all }, { nextBoot: true });
  const status = parseStatus("h1", output);
  if (status === null) throw new Error(output);
  return status;
}

function risksOf(host: MockHost): string {
  const { bootRisks, unread } = statusOf(host);
  expect(unread?.nextBoot).toBeUndefined();
  return (bootRisks ?? []).map(({ name, reason }) => `${name} ${reason}`).join("\n");
}

const NONE = /^$/;

test("a risk is a warning of the status, which has no baseline", () => {
  const status = statusOf({ units: { "a.service": "UnitFileState=disabled" } });
  expect(status.baseline).toBeUndefined();
  expect(survey([{ name: "h1", status }]).warnings).toContainEqual({
    kind: "next-boot",
    hosts: ["h1"],
    text: expect.stringContaining("a.service runs, but nothing starts it"),
  });
});

describe("units", () => {
  const OWN = "FragmentPath=/etc/systemd/system/a.service";
  const STOCK = "FragmentPath=/usr/lib/systemd/system/a.service";

  test.each([
    [ENABLED, NONE],
    ["UnitFileState=disabled\nSubState=exited", /nothing starts it/],
    ["UnitFileState=disabled\nRequiredBy=b.service", NONE],
    ["UnitFileState=disabled\nWantedBy=dev-vport.device", NONE],
    ["UnitFileState=disabled\nBusName=org.a", NONE],
    [`UnitFileState=static\n${STOCK}`, NONE],
    [`UnitFileState=static\n${OWN}`, /nothing starts it/],
    [`UnitFileState=generated\n${started(5)}`, NONE],
    [`UnitFileState=generated\n${started(500)}`, /nothing starts it/],
    ["UnitFileState=transient", NONE],
    ["LoadState=not-found\nActiveState=active", /file is gone/],
    ["LoadState=masked", /masked/],
    ["LoadState=bad-setting", /invalid/],
    [`${ENABLED}\n${OWN}\nNeedDaemonReload=yes`, /changed or removed/],
    [`${ENABLED}\n${STOCK}\nNeedDaemonReload=yes`, NONE],
    [`${ENABLED}\nExecStart={ path=/bin/sh ; argv[]=sh ; ignore_errors=no }`, NONE],
    [`${ENABLED}\nExecStart={ path=/opt/a ; argv[]=a ; ignore_errors=no }`, /needs \/opt\/a,/],
    [`${ENABLED}\nExecStart={ path=/opt/a ; argv[]=a ; ignore_errors=yes }`, NONE],
    [`${ENABLED}\nWorkingDirectory=/opt/a\nRootDirectory=/jail`, NONE],
    [`${ENABLED}\nEnvironmentFiles=/etc/a (ignore_errors=no)`, /needs \/etc\/a,/],
    [`${ENABLED}\nEnvironmentFiles=/etc/a (ignore_errors=yes)`, NONE],
  ])("a service with %j gives %s", (properties, risk) => {
    expect(risksOf({ units: { "a.service": properties, "b.service": ENABLED } })).toMatch(risk);
  });

  test("no file counts as changed while systemd says that of all", () => {
    expect(risksOf({ units: { "a.service": `${ENABLED}\nNeedDaemonReload=yes` } })).toBe("");
  });

  test("a socket and its service do not start each other", () => {
    const socket = {
      "a.socket": "UnitFileState=disabled\nTriggers=a.service\nRequiredBy=a.service",
    };
    const service = "UnitFileState=disabled\nTriggeredBy=a.socket";
    expect(risksOf({ units: socket })).toMatch(/^a.socket/);
    expect(risksOf({ units: { ...socket, "a.service": service } })).toMatch(
      /a.socket.*\na.service/,
    );
    expect(risksOf({ units: { ...socket, "a.service": ENABLED } })).toBe("");
  });

  test.each([
    ["a.service", "a.service.d/x.conf", 60, /depends on .*x.conf/],
    ["a.service", "multi-user.target.wants/a.service", 60, /depends on/],
    ["a.service", "a.service.d/x.conf", 89_995, NONE],
    ["netplan-a.service", "netplan-a.service.d/x.conf", 60, NONE],
  ])("%s with %s in /run, written %i s ago, gives %s", (name, path, age, risk) => {
    const units = { [name]: "UnitFileState=enabled-runtime" };
    const programs = { stat: `echo ${NOW - age} ${path}` };
    expect(risksOf({ units, programs, files: { [`run/systemd/system/${path}`]: "" } })).toMatch(
      risk,
    );
  });

  test.each([
    ["by hand", "", "", 60, /works in \/run\/a,/],
    ["by the boot", "", "", 89_995, NONE],
    ["by systemd", "RuntimeDirectory=a", "", 60, NONE],
    ["by tmpfiles", "", "d /run/a", 60, NONE],
  ])("a working directory in /run that was made %s", (_, more, tmpfiles, age, risk) => {
    const units = { "a.service": `${ENABLED}\nWorkingDirectory=/run/a\n${more}` };
    const programs = { stat: `echo ${NOW - age}`, "systemd-tmpfiles": `echo ${tmpfiles}` };
    expect(risksOf({ units, programs, files: { "run/a/x": "" } })).toMatch(risk);
  });

  test("a default target without sshd is named", () => {
    expect(risksOf({ files: { default: "rescue.target" } })).toMatch(/^rescue.target/);
  });
});

describe("mounts", () => {
  const withFstab = (table: string, faults = "exit 0"): MockHost => ({
    files: { "etc/fstab": table },
    programs: { findmnt: `case $1 in --fstab) ${prints(table)}\n;; *) ${faults};; esac` },
  });
  const OF_FSTAB = "SourcePath=/etc/fstab\nFragmentPath=/run/systemd/generator/srv.mount";

  test.each([
    ["by hand", started(500), "", /^mount \/srv is not in/],
    ["by hand, with a new entry", started(500), "/srv/ /dev/a rw", NONE],
    ["by hand, with noauto", `${OF_FSTAB}\n${started(500)}`, "/srv /dev/a noauto", /noauto/],
    ["by a script of the boot", `${OF_FSTAB}\n${started(9)}`, "/srv /dev/a noauto", NONE],
    ["by the initramfs", started(1, 2), "", NONE],
    ["by a service", started(101), "", NONE],
    ["by ZFS", `Type=zfs\n${started(500)}`, "", NONE],
    ["by a unit", `FragmentPath=/etc/x\nWantedBy=local-fs.target\n${started(500)}`, "", NONE],
    ["by a disabled unit", `FragmentPath=/etc/x\n${started(500)}`, "", /nothing starts/],
    [
      "by an entry that is gone",
      `${OF_FSTAB}\nNeedDaemonReload=yes\n${started(5, 6)}`,
      "",
      /not in/,
    ],
    ["by an entry that systemd has forgotten", started(5, 6), "", /not in/],
  ])("a file system that was mounted %s", (_, properties, table, risk) => {
    const units = { "srv.mount": properties, "a.service": `${ENABLED}\n${started(100, 102)}` };
    expect(risksOf({ ...withFstab(table), units })).toMatch(risk);
  });

  test("an entry without its device is named, unless the boot and the host can do without it", () => {
    // As findmnt 2.38 prints it.
    const faults = `0 parse errors, 2 errors, 3 warnings
   [E] unreachable on boot required source: UUID=1
   [E] unreachable on boot required target: No such file or directory
${["b", "c", "d"].map((disk) => `   [W] unreachable source: /dev/${disk}: No such file or directory`).join("\n")}`;
    const table = "/a UUID=1 rw\n/b /dev/b rw\n/c /dev/c nofail\n/d /dev/d nofail\n/e /dev/e rw";
    const host = withFstab(table, `${prints(faults)}\nexit 1`);
    const { bootRisks } = statusOf({ ...host, units: { "d.mount": started(5) } });
    expect(bootRisks?.map(({ name }) => name)).toEqual(["mount /a", "mount /b", "mount /d"]);
  });

  test.each(["--fstab", "--verify"])("a failed `findmnt %s` is unread, and no risk", (option) => {
    const findmnt = `[ $1 != ${option} ] || { echo broken; exit 1; }; echo /srv /dev/a rw`;
    const host = { files: { "etc/fstab": "x" }, units: { "srv.mount": started(500) } };
    expect(statusOf({ ...host, programs: { findmnt } })).toMatchObject({
      bootRisks: [],
      unread: { nextBoot: "broken" },
    });
  });
});

describe("the network", () => {
  const NETWORKD = { programs: { networkctl: "echo '  2 eth0 ether routable configured'" } };
  const IFUPDOWN = { files: { "run/network/ifstate": "eth0=eth0" } };
  const ip = (address: string, route = "", protocol = "boot"): string =>
    `case $* in *addr*) echo '2: ${address} valid_lft x';; *${protocol}) echo '${route}';; esac`;
  const STATIC = "eth0    inet 10.0.0.2/24 scope global";
  const LEASED = `${STATIC} dynamic`;
  const ROUTE = "10.8.0.0/16 via 10.0.0.1 dev eth0";

  test.each([
    [ip(STATIC), NETWORKD, "address 10.0.0.20", /^address 10.0.0.2\/24 is in no/],
    [ip(STATIC), NETWORKD, "# address 10.0.0.2", /^address/],
    [ip(STATIC), NETWORKD, "address 10.0.0.2/24", NONE],
    [ip(STATIC), IFUPDOWN, "", /^address/],
    [ip(STATIC), { programs: { nmcli: "echo eth0:connected" } }, "", /^address/],
    [ip(STATIC), { programs: { nmcli: "echo 'eth0:connected (externally)'" } }, "", NONE],
    [ip("eth0    inet6 fd00::a/64 scope global"), NETWORKD, "address FD00:0::0A", NONE],
    [ip("lo    inet 127.0.0.1/8 scope host"), NETWORKD, "", NONE],
    [ip(LEASED, ROUTE), NETWORKD, "", /^route 10.8.0.0\/16 via 10.0.0.1 is in no[^\n]*$/],
    [ip(LEASED, ROUTE), NETWORKD, "up ip route add 10.8.0.0/16", NONE],
    [ip(LEASED, ROUTE, "static"), NETWORKD, "", NONE],
    [ip(LEASED, ROUTE), IFUPDOWN, "", NONE],
  ])(
    "addresses and routes are looked up in the settings, case %#",
    (ip, manager: MockHost, setting, risk) => {
      const files = { "etc/network/interfaces": setting, ...manager.files };
      expect(risksOf({ files, programs: { ip, ...manager.programs } })).toMatch(risk);
    },
  );

  test("a manager that does not answer is unread", () => {
    const programs = { ip: ip(STATIC), networkctl: "echo no bus; exit 1" };
    expect(statusOf({ programs })).toMatchObject({ bootRisks: [], unread: { nextBoot: "no bus" } });
  });
});

test.each([
  ["node", "session-4.scope", 1, 100, 0, /^program node was started from a login/],
  ["node", "session-4.scope", 1, 89_990, 0, NONE],
  ["node", "session-4.scope", 7, 100, 0, NONE],
  ["node", "ssh.service", 7, 100, 3000, /^program node/],
  ["node", "session-4.scope", 7, 100, 40_000, NONE],
  ["node", "shop.service", 1, 100, 3000, NONE],
  ["node", "run-u1.service", 1, 100, 3000, /^run-u1.service serves a port/],
  ["sshd", "ssh.service", 1, 100, 22, NONE],
  ["tmux: server", "session-4.scope", 1, 100, 0, NONE],
])(
  "%s in %s, child of %i since %i s, on port %i, gives %s",
  (name, unit, parent, at, port, risk) => {
    const files = {
      "proc/9/cgroup": `0::/x.slice/${unit}\n`,
      "proc/9/stat": `9 (${name}) S ${parent} ${"0 ".repeat(17)}${at * 100} 0\n`,
    };
    const ss = port > 0 ? `echo 'tcp LISTEN 0 9 *:${port} *:* users:(("x",pid=9,fd=3))'` : "";
    const units = {
      [unit]: `UnitFileState=${unit.startsWith("run") ? "transient" : "enabled"}\nMainPID=9`,
    };
    expect(risksOf({ files, units, programs: { ss } })).toMatch(risk);
  },
);

test.each([
  ["9 initrd.img-6.1.0-9\n9 initrd.img-6.1.0-10", 900, NONE],
  ["9 initramfs-6.1.0-10.img", 900, NONE],
  ["9 initrd.img-6.1.0-9", 900, /^kernel 6.1.0-10 has no initramfs/],
  ["0 initrd.img-6.1.0-10", 900, /^kernel 6.1.0-10/],
  ["", 900, NONE],
  ["2000000 initrd.img-6.1.0-10", 900, /^\/boot has no room/],
])("a /boot with %j and %i kB free gives %s", (images, free, risk) => {
  const stat = prints(`9 vmlinuz-6.1.0-10\n9 vmlinuz-6.1.0-9\n${images}`);
  const programs = { stat: `[ "$1" != -f ] || exec echo ${free} 1024\n${stat}` };
  expect(risksOf({ files: { "boot/vmlinuz-6.1.0-9": "" }, programs })).toMatch(risk);
});
