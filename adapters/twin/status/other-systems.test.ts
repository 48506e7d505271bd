import { expect, test } from "vitest";
import { survey } from "../../../core/operate/status/index.js";
import { parseStatus } from "./read.js";
import { lookAt, type MockHost, NOW } from "./testing/mock-host.js";

function statusOf(host: MockHost) {
  const status = parseStatus("h", lookAt(host));
  if (status === null) throw new Error("the script gave no status");
  return status;
}

const active = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [name, "ActiveState=active\nUnitFileState=enabled"]));

test("the stock timers of common distributions leave a host quiet", () => {
  const stock =
    `apt-daily apt-daily-upgrade update-notifier-download update-notifier-motd fwupd-refresh plocate-updatedb
    dnf-makecache rpm-ostree-countme update-engine-stub`.split(/\s+/);
  const units = active(...stock.map((name) => `${name}.timer`));
  const status = statusOf({ programs: { dpkg: "" }, units });
  expect([status.unknownTimers, status.rebootDoubt]).toEqual([undefined, undefined]);
  expect(status.units?.map(({ name }) => name)).toEqual(["apt-daily-upgrade.timer"]);
  expect(survey([{ name: "h", status }]).verdict).toBe("ok");
});

test("another timer that may reboot is named, unless it is switched off", () => {
  const units = {
    ...active("weekly-reboot.timer"),
    "os-update.timer": "ActiveState=inactive\nUnitFileState=enabled",
    "old-upgrade.timer": "ActiveState=inactive\nUnitFileState=disabled",
  };
  const status = statusOf({ files: { "run/reboot-needed": "" }, programs: { rpm: "" }, units });
  expect(status.unknownTimers).toEqual(["os-update.timer", "weekly-reboot.timer"]);
  expect(survey([{ name: "h", status }]).hosts[0]?.why).toMatch(/^needs a reboot; os-update.timer/);
});

const NIXOS_UNIT = { "etc/systemd/system/nixos-upgrade.service": "ExecStart=/nix/start \n" };

test.each([
  ["transactional-update.timer", {}, true],
  ["transactional-update.timer", { "etc/transactional-update.conf": "REBOOT_METHOD=none" }, false],
  ["dnf-automatic.timer", { "etc/dnf/automatic.conf": "reboot = never" }, false],
  ["dnf5-automatic.timer", { "etc/dnf/automatic.conf": "reboot = when-needed" }, true],
  [
    "dnf5-automatic.timer",
    { "etc/dnf/automatic.conf.d/50-site.conf": "reboot = when-needed" },
    true,
  ],
  ["nixos-upgrade.timer", { ...NIXOS_UNIT, "nix/start": "nixos-rebuild switch" }, false],
  ["nixos-upgrade.timer", { ...NIXOS_UNIT, "nix/start": "/nix/bin/shutdown -r +1" }, true],
  ["nixos-upgrade.timer", NIXOS_UNIT, true],
  ["orrery-reboot.timer", {}, true],
])("whether %s with %j reboots", (unit, files, reboots) => {
  const status = statusOf({ files, programs: { "transactional-update": "" }, units: active(unit) });
  expect(status.agents).toMatchObject([{ reboots }]);
  expect(status.unknownTimers).toBeUndefined();
});

test.each([
  ["Reboot not requested", []],
  ["Reboot requested, waiting for maintenance window", [{ name: "rebootmgr", reboots: true }]],
])("rebootmgr with the status %j", (text, agents) => {
  const programs = { rebootmgrctl: `echo Status: ${text}` };
  expect(statusOf({ programs, units: active("rebootmgr.service") }).agents).toMatchObject(agents);
});

test.each([
  ["booted", "booted", false, false],
  ["switched", "switched", false, false],
  ["new-kernel", "new-kernel", true, false],
  ["booted", "new-kernel", true, false],
  ["booted", "switched", false, true],
])("NixOS that runs the generation %s, with %s in its profile", (current, next, needs, isOpen) => {
  const status = statusOf({
    links: {
      "nix/booted/kernel": "linux-1",
      "nix/switched/kernel": "linux-1",
      "nix/new-kernel/kernel": "linux-2",
      "run/booted-system": "nix/booted",
      "run/current-system": `nix/${current}`,
      "nix/var/nix/profiles/system": `nix/${next}`,
    },
  });
  expect([status.needsReboot, status.rebootDoubt !== undefined]).toEqual([needs, isOpen]);
});

test.each([
  ["6.1.0-9-amd64", false],
  ["6.2.0-1-amd64", true],
])("a kernel without a version in its name, and with the modules %s", (modules, needsReboot) => {
  const files = { "boot/vmlinuz-linux": "", [`lib/modules/${modules}/modules.dep`]: "" };
  expect(statusOf({ files, programs: { pacman: "" } }).needsReboot).toBe(needsReboot);
});

test("without a known update system, only a file can show the need of a reboot", () => {
  expect(statusOf({}).rebootDoubt).toBe("updates: no known update system");
  expect(statusOf({ files: { "run/reboot-required": "" } }).rebootDoubt).toBeUndefined();
});

test.each([
  ['{"image":{"version":"8.1","imageDigest":"sha256:8"},"composefs":{"verity":"c0"}}', "bootc"],
  ["null", "packages"],
])("a host whose bootc says that it has booted %s is one of %s", (booted, system) => {
  const bootc = `echo '{"status": {"booted": ${booted}}}'`;
  expect(statusOf({ programs: { bootc, rpm: "" } }).system).toBe(system);
});

test.each([
  [
    "system.slice/shop.service",
    "r-xp",
    "/usr/lib/libssl.so.3 (deleted)",
    "the old libssl.so.3 in shop.service",
  ],
  [
    "system.slice/system-db.slice/db@1.service",
    "r-xp",
    "/usr/sbin/db;5f0a1b2c (deleted)",
    "the old db in db@1.service",
  ],
  ["system.slice/shop.service", "r-xp", "/usr/lib/libssl.so.3", undefined],
  ["system.slice/shop.service", "r--p", "/usr/lib/locale/locale-archive (deleted)", undefined],
  ["system.slice/shop.service", "r-xp", "/memfd:jit (deleted)", undefined],
  ["system.slice/shop.service", "r-xp", "/opt/shop/tmp/jna1.so (deleted)", undefined],
  ["system.slice/docker-1.scope", "r-xp", "/usr/lib/libssl.so.3 (deleted)", undefined],
  ["user.slice/user-0.slice/user@0.service", "r-xp", "/usr/lib/libssl.so.3 (deleted)", undefined],
])("in %s, a mapping %s of %s needs a reboot for %s", (group, mode, path, reason) => {
  const files = {
    "proc/7/cgroup": `0::/${group}\n`,
    "proc/7/maps": `7f00-7f10 ${mode} 00000000 fe:01 4711      ${path}\n`,
  };
  const { needsReboot, rebootFor, rebootDoubt } = statusOf({ programs: { dpkg: "" }, files });
  expect([needsReboot, rebootFor, rebootDoubt]).toEqual([reason !== undefined, reason, undefined]);
});

test.each([
  [60, 0, true, undefined],
  [60, 1000, false, "updates: needs root"],
  [100_000, 1000, false, undefined],
])("packages changed %i s ago, and user %i looks for a mapping", (age, uid, needsReboot, doubt) => {
  const files = {
    "proc/7/cgroup": "0::/system.slice/shop.service\n",
    "proc/7/maps": uid === 0 ? "7f00-7f10 r-xp 0 fe:01 4711 /usr/lib/libz.so (deleted)\n" : "",
  };
  const programs = { dpkg: "", id: `echo ${uid}`, stat: `echo ${NOW - age}` };
  const status = statusOf({ programs, files });
  expect([status.needsReboot, status.rebootDoubt]).toEqual([needsReboot, doubt]);
});
