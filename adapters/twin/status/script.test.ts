import { lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lookAt } from "./testing/mock-host.js";

/** The calls of other programs that are known only to read. Check a new one against the program's source before you add it. */
const READS = [
  /^systemctl (?:show|list-units|is-system-running|get-default|(?:-q )?is-active)\b/,
  /^(?:ip -o (?:addr|route) show|ss -lntup$|networkctl list|nmcli -t -f \S+ device$)/,
  /^findmnt --(?:fstab|verify) /,
  /^journalctl -q -b /,
  /^busctl (?:get-property |.* ListInhibitors$)/,
  /^(?:rauc|rpm-ostree|bootc|rebootmgrctl|systemd-bless-boot) status\b/,
  /^systemd-sysupdate --offline --json=short list\b/,
  /^update_engine_client -status$/,
  /^(?:rootdev -s|cgpt show|rpm -qa?|apt-config shell) /,
];

/** Each host has these, also those that a look must not call. */
const EVERYWHERE =
  `systemctl journalctl busctl rebootmgrctl transactional-update apt-config apt-get dnf dnf5 yum needs-restarting
  needrestart locksmithctl rootdev cgpt systemd-bless-boot ip ss networkctl nmcli findmnt mkdir touch mktemp rm`.split(
    /\s+/,
  );

const OF_NEXT_BOOT = { "etc/fstab": "a /b", "boot/vmlinuz-1": "" };

/** The name and the last change of each file in a folder. */
const filesIn = (root: string): string[] =>
  readdirSync(root, { recursive: true, encoding: "utf8" })
    .filter((path) => path !== "calls")
    .map((path) => `${path} ${lstatSync(join(root, path), { bigint: true }).ctimeNs}`);

test.each([
  ["packages", "rpm", "etc/dnf/dnf.conf"],
  ["packages", "dpkg", "run/reboot-required"],
  ["packages", "nix", "run/booted-system/kernel"],
  ["rauc", "rauc", "etc/rauc/system.conf"],
  ["flatcar", "update_engine_client", "etc/flatcar/update.conf"],
  ["rpm-ostree", "rpm-ostree", "run/ostree-booted"],
  ["bootc", "bootc", "run/ostree-booted"],
  ["sysupdate", "systemd-sysupdate", "etc/sysupdate.d/root.conf"],
])("a look at a host of the system %s with %s only reads", (system, program, file) => {
  const records = (name: string): string => `printf '%s\\n' "${name} $*" >>"\${0%/*}/../calls"`;
  const programs = Object.fromEntries([...EVERYWHERE, program].map((one) => [one, records(one)]));
  programs.systemctl += "\ncase $1 in list-units) echo a.service x;; show) echo NRestarts=1;; esac";
  const files = { [file]: "", calls: "", "run/systemd/inhibit/1": "", ...OF_NEXT_BOOT };
  const states: string[][] = [];
  let calls: string[] = [];
  const output = lookAt({ files, programs }, { baseline: true, nextBoot: true }, (root) => {
    states.push(filesIn(root));
    calls = readFileSync(join(root, "calls"), "utf8").trim().split("\n");
  });
  expect(output).toContain(`@orrery system\n${system}\n`);
  expect(calls.filter((call) => !READS.some((read) => read.test(call)))).toEqual([]);
  expect(states[1]).toEqual(states[0]);
});
