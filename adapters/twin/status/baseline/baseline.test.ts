import { expect, test } from "vitest";
import { lostFrom } from "../../../../core/operate/rollout/index.js";
import { parseStatus } from "../read.js";
import { parseNote } from "../state-folder.js";
import { lookAt, prints } from "../testing/mock-host.js";

const ENABLED = "UnitFileState=enabled\nSubState=running";

const socket = (port: number, state = "0A", address = "00000000"): string =>
  `   0: ${address}:${port.toString(16).toUpperCase().padStart(4, "0")} 00000000:0000 ${state} 0:0\n`;

function statusOf(
  units: Readonly<Record<string, string>>,
  files = {},
  journal = "",
  programs = {},
) {
  const listed = Object.keys(units).map((name) => `${name} loaded active running Text`);
  const shown = Object.entries(units).map(
    ([name, text]) => `'${name}') printf '%s\\n\\n' 'Id=${name}\n${text}';;`,
  );
  const systemctl = `case $* in
*timer,socket*state=active*,activating*) ${prints(listed.join("\n"))}
;; show*) for a; do case $a in ${shown.join(" ")} esac; done; printf 'Id=x\\nLoadState=not-found\\n';;
is-system-running) echo running;; esac`;
  const journalctl = `case $* in *MESSAGE_ID=*) ${prints(journal)}\n;; esac`;
  return parseStatus(
    "h1",
    lookAt({ files, programs: { systemctl, journalctl, ...programs } }, true),
  );
}

test.each([
  ["shop.service", ENABLED, "required"],
  ["shop.service", "UnitFileState=disabled\nSubState=running", "required"],
  ["own.service", "UnitFileState=static\nFragmentPath=/etc/systemd/system/own.service", "required"],
  ["nftables.service", "UnitFileState=enabled\nSubState=exited", "optional"],
  ["cups.service", `${ENABLED}\nTriggeredBy=cups.socket`, "optional"],
  ["polkit.service", "UnitFileState=disabled\nBusName=org.polkit", "optional"],
  [
    "dbus.service",
    "UnitFileState=static\nFragmentPath=/lib/systemd/system/dbus.service",
    "optional",
  ],
  ["worker.service", `${ENABLED}\nNRestarts=40\nExecMainStartTimestampMonotonic=1`, "optional"],
  ["loop.service", `${ENABLED}\nNRestarts=1\nExecMainStartTimestampMonotonic=89999000000`, "none"],
  ["apt-daily.service", "UnitFileState=static\nTriggeredBy=apt-daily.timer", "none"],
  ["backup.timer", "UnitFileState=disabled\nSubState=waiting", "required"],
  ["shop.socket", "UnitFileState=enabled\nSubState=listening", "required"],
  ["syslog.socket", "UnitFileState=static\nFragmentPath=/lib/syslog.socket", "optional"],
  ["run-u7.timer", "UnitFileState=transient", "none"],
  ["run-u7.service", "UnitFileState=transient", "none"],
  ["user@1000.service", ENABLED, "none"],
  ["getty@tty1.service", ENABLED, "none"],
])("%s with %j is %s", (name, properties, need) => {
  const { baseline } = statusOf({ [name]: properties }) ?? {};
  expect(baseline).toEqual({
    required: [],
    optional: [],
    ...(need !== "none" && { [need]: [name] }),
  });
});

const WAITS = "ActiveState=activating\nSubState=auto-restart";
const RUNS_AGAIN = "NRestarts=7\nResult=success\nExecMainStartTimestampMonotonic=89999000000";
const failureOf = (name: string): string => `${name}: Failed with result 'exit-code'.`;

test.each([
  ["waits after its first crash", `${WAITS}\nNRestarts=0\nResult=core-dump`, "", true],
  ["waits after a clean exit", `${WAITS}\nNRestarts=7\nResult=success`, "", false],
  ["is being cleaned up", "ActiveState=deactivating\nNRestarts=7\nResult=timeout", "", true],
  ["runs again after a failure", `${RUNS_AGAIN}\nRestart=always`, failureOf("shop.service"), true],
  ["runs again by design", `${RUNS_AGAIN}\nRestart=always`, failureOf("my-shop.service"), false],
  ["restarts only after failures", `${RUNS_AGAIN}\nRestart=on-failure`, "", true],
  ["restarts only after successes", `${RUNS_AGAIN}\nRestart=on-success`, "", false],
])("a service behind a socket that %s", (_, properties, journal, hasCrashed) => {
  const units = { "shop.service": `TriggeredBy=shop.socket\n${properties}` };
  expect(statusOf(units, {}, journal)).toMatchObject({
    baseline: { required: [], optional: [] },
    restarted: [{ name: "shop.service", hasCrashed }],
  });
});

test.each([
  ["has recovered", "NRestarts=3\nRestart=on-failure\nExecMainStartTimestampMonotonic=1"],
  ["starts for the first time", "ActiveState=activating\nSubState=start\nNRestarts=0"],
  ["is the job of a timer", `TriggeredBy=shop.timer\n${WAITS}\nResult=exit-code`],
])("a service that %s is neither required nor counts as restarted", (_, properties) => {
  const status = statusOf({ "shop.service": properties });
  expect([status?.baseline?.required, status?.restarted]).toEqual([[], undefined]);
});

test("what Pacemaker has started may move to another host", () => {
  const units = {
    "pacemaker.service": ENABLED,
    "nginx.service": "UnitFileState=disabled",
    "srv.mount": "Type=xfs",
    "home.mount": "Type=xfs\nUnitFileState=generated",
  };
  const { baseline } = statusOf(units, { "proc/net/tcp": `  sl\n${socket(80)}` }) ?? {};
  expect(baseline?.required).toEqual(["pacemaker.service", "mount /home"]);
});

test("mounts count unless they come and go", () => {
  const units = {
    "-.mount": "Type=ext4",
    "srv-my\\x2ddata.mount": "Type=nfs4",
    "home-ann.mount": "Type=nfs4",
    "run-user-0.mount": "Type=tmpfs",
    "var-lib-kubelet-pods-x.mount": "Type=ext4",
    "data-docker-merged.mount": "Type=overlay",
  };
  const files = { "proc/mounts": "/etc/auto.home /home autofs rw 0 0\n" };
  expect(statusOf(units, files)?.baseline?.required).toEqual(["mount /", "mount /srv/my-data"]);
});

test("ports count if they listen and are not chosen by chance", () => {
  const files = {
    "proc/net/tcp": `  sl\n${socket(22)}${socket(6010)}${socket(40_000)}${socket(81, "01")}`,
    "proc/net/tcp6": `  sl\n${socket(443, "0A", "00000000000000000000000001000000")}`,
    "proc/net/udp": `  sl\n${[53, 68, 41_000].map((port) => socket(port, "07", "3500007F")).join("")}${socket(54, "01")}`,
  };
  const required = (unit: string) => statusOf({ [unit]: ENABLED }, files)?.baseline?.required;
  expect(required("ssh.service")).toEqual([
    "ssh.service",
    "port 22/tcp on 0.0.0.0",
    "port 443/tcp on ::1",
    "port 53/udp on 127.0.0.53",
  ]);
  expect(required("kubelet.service")).toEqual(["kubelet.service"]);
});

test.each(["list-units", "show"])("a failed `systemctl %s` gives no baseline", (verb) => {
  const systemctl = `case $* in
${verb}*) echo no bus; exit 1;;
list-units*) echo shop.service loaded active running Shop;; esac`;
  const status = parseStatus("h1", lookAt({ programs: { systemctl } }, true));
  expect(status?.baseline).toBeUndefined();
  expect(status?.unread?.baseline).toBe("no bus");
});

test("the host's own range says which ports are random", () => {
  const baselineWith = (range: string, reserved = "") =>
    statusOf(
      {},
      {
        "proc/sys/net/ipv4/ip_local_port_range": range,
        "proc/sys/net/ipv4/ip_local_reserved_ports": reserved,
        "proc/net/tcp": `  sl\n${socket(5432)}${socket(40_000)}`,
        "proc/net/udp": `  sl\n${socket(8125, "07")}`,
      },
    )?.baseline;
  const [low, high] = ["port 5432/tcp on 0.0.0.0", "port 40000/tcp on 0.0.0.0"];
  const udp = "port 8125/udp on 0.0.0.0";
  expect(baselineWith("49152\t65535")).toEqual({ required: [low, high, udp], optional: [] });
  expect(baselineWith("1024\t65535")).toEqual({
    required: [low],
    optional: [high],
    ephemeralFrom: 1024,
  });
  expect(baselineWith("1024\t65535", "8000-8200,40000")?.required).toEqual([low, high, udp]);
});

/** The forms of the lines are those of iproute2 6.1. */
const ip = `case $* in
*addr*) ${prints(`2: eth0    inet 10.0.0.2/24 brd 10.0.0.255 scope global eth0\\       valid_lft forever
2: eth0    inet 10.0.0.9/32 scope global eth0\\       valid_lft forever
2: eth0    inet 10.5.0.1/24 scope global dynamic eth0\\       valid_lft 99sec
2: eth0    inet6 fd00::6/64 scope global dadfailed tentative \\       valid_lft forever
2: eth0    inet6 fe80::1/64 scope link \\       valid_lft forever
3: podman0    inet 10.88.0.1/16 brd 10.88.255.255 scope global podman0\\       valid_lft forever`)}
;; *boot) ${prints(`blackhole 10.8.0.0/16
10.244.1.7 dev cali12 scope link
fd01::/64 via fd00::1 dev eth0 table 7 metric 1024 pref medium`)}
;; *dhcp) ${prints("default via 10.5.0.254 dev eth0\n10.5.0.53 dev eth0 scope link")}
;; esac`;

test("addresses and routes count unless they are leased, or belong to containers", () => {
  const files = { "proc/net/tcp": socket(80, "0A", "0200000A") + socket(81, "0A", "0100050A") };
  expect(statusOf({}, files, "", { ip })?.baseline?.required).toEqual([
    "port 80/tcp on 10.0.0.2",
    "port 81/tcp",
    "address 10.0.0.2/24",
    "address 10.0.0.9/32",
    "route blackhole 10.8.0.0/16",
    "route fd01::/64 table 7 via fd00::1",
    "route default",
  ]);
});

test("what keepalived has added may move to another host", () => {
  expect(statusOf({ "keepalived.service": ENABLED }, {}, "", { ip })?.baseline?.required).toEqual([
    "keepalived.service",
    "address 10.0.0.2/24",
    "route default",
  ]);
});

test.each([
  ["shop.service", "php-fpm8.2", 101, "S", ["program php-fpm in shop.service"]],
  ["shop.service", "convert", 5_000, "S", []],
  ["shop.service", "worker", 101, "Z", []],
  ["cron.service", "backup", 101, "S", []],
  ["supervisor.service", "worker", 5_000, "S", ["program worker in supervisor.service"]],
  ["supervisor.service", "worker", 89_990, "S", []],
])("in %s, %s from second %i in state %s gives %j", (service, program, second, state, names) => {
  const group = `/system.slice/${service}`;
  const stat = (pid: number, name: string, now: string, start: number): string =>
    `${pid} (${name}) ${now} ${"0 ".repeat(18)}${start * 100} 0 0\n`;
  const files = {
    "proc/1/cgroup": "0::/init.scope\n",
    "proc/7/cgroup": `0::${group}\n`,
    "proc/7/stat": stat(7, "main", "S", 100),
    "proc/8/cgroup": `2:cpu:/\n1:name=systemd:${group}\n`,
    "proc/8/stat": stat(8, program, state, second),
  };
  const status = statusOf({ [service]: `${ENABLED}\nControlGroup=${group}` }, files);
  expect(status?.baseline?.required).toEqual([service, ...names]);
});

test("the packages are those whose files are on the host", () => {
  const listed = "installed zlib1g 1:1.2 amd64\nconfig-files old 1 all\nunpacked libc6 2.36 i386";
  const status = statusOf({}, {}, "", { "dpkg-query": prints(listed) });
  expect(status?.packages?.installed).toEqual(["libc6 2.36 i386", "zlib1g 1:1.2 amd64"]);
});

test("a part that the host has no means to list is named", () => {
  const unlisted = statusOf({}, { "proc/net/tcp": "" })?.unlisted ?? {};
  expect(Object.keys(unlisted)).toEqual(["package", "program", "udp", "address", "route"]);
});

test.each([
  ["ip", "*addr*"],
  ["ip", "*static"],
  ["dpkg-query", "*"],
  ["rpm", "-qa*"],
])("a failed `%s %s` gives no baseline", (program, words) => {
  const status = statusOf({}, {}, "", {
    [program]: `case $* in ${words}) echo broken; exit 1;; esac`,
  });
  expect([status?.baseline, status?.unread?.baseline]).toEqual([undefined, "broken"]);
});

test("a note whose ports have only numbers opens, and its baseline fits the host that it was taken from", () => {
  const note = parseNote(
    '{"phase":"rebooting","version":"","from":"12","bootId":"b","driver":"d","failure":null,"isMember":false,"oldError":"","rolloutAt":1,"hostAt":1,"baseline":{"required":["shop.service","mount /","port 443"],"optional":[]}}',
  );
  const units = { "shop.service": ENABLED, "-.mount": "Type=ext4" };
  const lostWith = (files: Record<string, string>) => {
    const status = statusOf(units, files);
    return status && lostFrom(note?.baseline, status);
  };
  expect(lostWith({ "proc/net/tcp": socket(443) })).toEqual([]);
  expect(lostWith({ "proc/net/udp": socket(443, "07") })).toEqual(["port 443"]);
});
