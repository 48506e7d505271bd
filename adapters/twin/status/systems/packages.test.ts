import { expect, test } from "vitest";
import { parseStatus } from "../read.js";
import { lookAt, type MockHost, NOW } from "../testing/mock-host.js";

/** Why a host needs a reboot, `?` if that is unknown, or "" if it needs none. */
function answerOf(host: MockHost): string {
  const { rebootFor = "", rebootDoubt } = parseStatus("h", lookAt(host)) ?? { rebootFor: "none" };
  return rebootDoubt === undefined ? rebootFor : "?";
}

const withKernels = (manager: string, running: string, installed: string[], files = {}) => ({
  programs: { [manager]: "", uname: `echo ${running}` },
  files: { ...files, ...Object.fromEntries(installed.map((each) => [`boot/vmlinuz-${each}`, ""])) },
});

test.each([
  ["dpkg", "6.12.73+deb13-amd64", "6.12.74+deb13+1-amd64", true],
  ["dpkg", "6.12.74+deb13-amd64", "6.12.74+deb13+1-amd64", true],
  ["dpkg", "6.1.0-28-amd64", "6.12.12+bpo-amd64", true],
  ["dpkg", "6.8.0-9-generic", "6.8.0-45-generic", true],
  ["dpkg", "6.8.0-45-generic", "6.8.0-50-generic-64k", false],
  ["dpkg", "6.12.25+rpt-rpi-v7", "6.12.25+rpt-rpi-v8", false],
  ["dpkg", "6.12.25+rpt-rpi-2712", "6.12.34+rpt-rpi-2712", true],
  ["rpm", "4.18.0-553.el8_10.x86_64", "4.18.0-553.16.1.el8_10.x86_64", true],
  ["rpm", "4.18.0-553.16.1.el8_10.x86_64", "4.18.0-553.el8_10.x86_64", false],
  ["rpm", "5.14.0-503.el9.x86_64", "5.15.0-300.el9uek.x86_64", false],
  ["rpm", "5.14.0-503.el9.x86_64", "5.14.0-570.el9.x86_64+debug", false],
  ["rpm", "6.11.4-301.fc41.x86_64", "6.14.0-63.fc42.x86_64", true],
])("with %s, a host that runs %s and also has %s needs a reboot: %s", (tool, own, other, needs) => {
  expect(answerOf(withKernels(tool, own, [own, other]))).toBe(needs ? `kernel ${other}` : "");
});

test("a running kernel that is not installed cannot be compared, except in a container", () => {
  const [running, installed] = ["6.8.0-custom", ["6.1.0-9-amd64"]];
  expect(answerOf(withKernels("dpkg", running, installed))).toBe("?");
  expect(answerOf(withKernels("dpkg", "6.1.0-10-amd64", installed))).toBe("?");
  expect(answerOf(withKernels("dpkg", running, []))).toBe("");
  expect(answerOf(withKernels("dpkg", running, installed, { "run/systemd/container": "" }))).toBe(
    "",
  );
});

/** As rpm, it answers only for the packages that it is asked about. The mock host has booted 90,000 s ago. */
const rpmWith = (name: string, secondsAgo = 60): string => `for a; do case $a in
'${name}') echo ${NOW - secondsAgo} "$a";;
dbus) echo ${NOW - 999_999} dbus;;
-q | --qf | %*) ;;
-*) echo unknown option; exit 1;;
*) echo "package $a is not installed";;
esac; done; exit 1`;

test.each<[string, Record<string, string>, string]>([
  ["glibc is new", { rpm: rpmWith("glibc") }, "glibc"],
  ["OpenSSL is new", { rpm: rpmWith("openssl-libs") }, "openssl-libs"],
  ["the microcode is new", { rpm: rpmWith("microcode_ctl") }, "microcode_ctl"],
  ["an editor is new", { rpm: rpmWith("vim") }, ""],
  ["glibc is older than the boot", { rpm: rpmWith("glibc", 90_100) }, ""],
  ["rpm cannot tell", { rpm: "echo error: rpmdb; exit 1" }, "?"],
  ["rpm is only a tool on Debian", { dpkg: "", rpm: "exit 1" }, ""],
])("a host on which %s", (_, programs, answer) => {
  expect(answerOf({ programs })).toBe(answer);
});

const LOCAL = "etc/dnf/suggest-reboot.d";
const PACKAGED = "usr/share/dnf5/suggest-reboot.d";

test.each<[Record<string, string>, boolean]>([
  [{ "etc/dnf/plugins/needs-restarting.d/a.conf": "kmod-zfs\n" }, true],
  [{ [`${LOCAL}/a.conf`]: "# ZFS\n\n--erase\n  kmod-zfs \r\n" }, true],
  [{ [`${LOCAL}/a.conf`]: "other", [`${PACKAGED}/b.conf`]: "kmod-zfs" }, true],
  [{ [`${LOCAL}/a.conf`]: "", [`${PACKAGED}/a.conf`]: "kmod-zfs\n" }, false],
  [{ [`${LOCAL}/a.conf`]: "# kmod-zfs\n", [`${LOCAL}/a.conf.rpmsave`]: "kmod-zfs\n" }, false],
])("with the drop-ins %j, a new kmod-zfs needs a reboot: %s", (files, needs) => {
  expect(answerOf({ files, programs: { rpm: rpmWith("kmod-zfs") } })).toBe(needs ? "kmod-zfs" : "");
});
