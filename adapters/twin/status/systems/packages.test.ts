import { expect, test } from "vitest";
import { parseStatus } from "../read.js";
import { lookAt, type MockHost, NOW, prints } from "../testing/mock-host.js";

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

const ASKED = `${prints("Core libraries or services have been updated since boot-up:\n  * systemd\n  * glibc\n\nReboot is required to fully utilize these updates.")}\nexit 1`;
const NO_PLUGIN = "echo 'No such command: needs-restarting.'; exit 1";
/** The mock host has booted 90,000 s ago. */
const installedAgo = (seconds: number) =>
  `${prints(`${NOW - 999_999} systemd\n${NOW - seconds} glibc\npackage dbus-daemon is not installed`)}\nexit 1`;

test.each<[string, Record<string, string>, string]>([
  ["dnf asks for one", { dnf: ASKED }, "glibc, systemd"],
  ["yum asks for one", { "needs-restarting": ASKED }, "glibc, systemd"],
  ["dnf sees no need", { dnf: "echo Reboot should not be necessary.", rpm: installedAgo(60) }, ""],
  ["dnf lacks the plugin, and glibc is new", { dnf: NO_PLUGIN, rpm: installedAgo(60) }, "glibc"],
  ["glibc is older than the boot", { rpm: installedAgo(90_100) }, ""],
  ["neither dnf nor rpm can tell", { dnf: NO_PLUGIN, rpm: "echo error: rpmdb; exit 1" }, "?"],
  ["dnf fails with the word reboot", { dnf: "echo Error: reboot.py; exit 1", rpm: "exit 1" }, "?"],
  ["rpm is only a tool on Debian", { dpkg: "", rpm: "exit 1" }, ""],
])("a host on which %s", (_, programs, answer) => {
  expect(answerOf({ programs: { rpm: "", ...programs } })).toBe(answer);
});
