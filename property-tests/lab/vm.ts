import { copyFileSync, mkdirSync, truncateSync } from "node:fs";
import { basename, join } from "node:path";
import { writeData } from "./disk.js";
import { buildImage, type LabDefect, type LabImage } from "./images.js";
import type { LabCluster } from "./member.js";
import { raucConfig } from "./root.js";
import { type LabHost, type LabSettings, labPaths } from "./settings.js";
import { hasLink, link, place, run, shell } from "./shell.js";
import { ensureKit } from "./vm-kit.js";

/**
 * Boots the first slot that is good and not on trial, with the variables that RAUC writes for GRUB. Addresses are not
 * randomized, so that QEMU can reuse the code that it has translated.
 */
const GRUB = `serial; terminal_output serial; load_env
echo "GRUB reads ORDER=$ORDER A_OK=$A_OK A_TRY=$A_TRY B_OK=$B_OK B_TRY=$B_TRY"
for slot in $ORDER; do
  if [ $slot = A -a $A_OK = 1 -a $A_TRY = 0 ]; then A_TRY=1; partition=2; break; fi
  if [ $slot = B -a $B_OK = 1 -a $B_TRY = 0 ]; then B_TRY=1; partition=3; break; fi
done
if [ -z "$partition" ]; then halt; fi
save_env A_TRY B_TRY
root=hd0,msdos$partition
linux /boot/vmlinuz slotdev=/dev/vda$partition rauc.slot=$slot console=ttyS0 quiet panic=1 mitigations=off cryptomgr.notests no_timer_check nokaslr norandmaps
initrd /boot/initrd.img
boot
`;

/** Sizes of the data partition and of each slot, in MiB. The partitions begin at 1 MiB. */
const [DATA_MIB, SLOT_MIB] = [400, 24];

/** The initial RAM disk sets up the network. The other units only cost time. */
const MASKED = [
  "systemd-networkd.service",
  "systemd-networkd.socket",
  "getty.target",
  "ldconfig.service",
  "modprobe@.service",
  "systemd-sysusers.service",
  "systemd-journal-catalog-update.service",
];

/** Under emulation, a user's session and the default key exchange make each login slow. */
const SSHD = "UsePAM no\nKexAlgorithms curve25519-sha256\n";

/** Builds a release for a virtual machine: that of a container, with a kernel and an initial RAM disk. */
export function vmImage(settings: LabSettings, version: string, defect: LabDefect): LabImage {
  const kit = ensureKit(settings);
  return buildImage(settings, `vm-${version}`, version, defect, (layer, slot) => {
    const config = raucConfig("bootloader=grub\ngrubenv=/disk/grubenv", ["/dev/vda2", "/dev/vda3"]);
    place(layer, "etc/rauc/system.conf", config);
    place(layer, "etc/ssh/sshd_config.d/vm.conf", SSHD);
    for (const unit of MASKED) link(layer, `etc/systemd/system/${unit}`, "/dev/null");
    const boot = join(layer, "boot");
    mkdirSync(boot);
    for (const file of ["vmlinuz", "initrd.img"]) copyFileSync(join(kit, file), join(boot, file));
    // The kernel then finds no root file system.
    if (defect === "panic") place(boot, "initrd.img", "\0".repeat(512));
    run("mkfs.ext4", "-q", "-b4096", "-N256", "-O^has_journal", "-d", layer, slot, `${SLOT_MIB}M`);
  });
}

/** The disk of a host; it exists only if the host is a virtual machine. */
export function vmDisk(settings: LabSettings, name: string): string {
  return join(labPaths(settings).host(name), "disk.img");
}

/** Writes the disk of a new virtual machine: GRUB, a data partition, version 1 in slot A, and an empty slot B. */
export function writeVmDisk(settings: LabSettings, host: LabHost, cluster: LabCluster): void {
  const kit = ensureKit(settings);
  const image = vmImage(settings, "1", "none").slot;
  const folder = labPaths(settings).host(host.name);
  const data = join(folder, "disk");
  writeData(settings, data, host, cluster);
  place(data, "address", host.address);
  place(data, "hostname", `${host.name}\n`);
  place(data, "machine-id", `${host.machineId}\n`);
  place(data, "grub.cfg", GRUB);
  const state = ["ORDER=A B", "A_OK=1", "A_TRY=0", "B_OK=0", "B_TRY=0"];
  run(join(kit, "usr/bin/grub-editenv"), join(data, "grubenv"), "set", ...state);
  const disk = vmDisk(settings, host.name);
  place(folder, basename(disk), "");
  truncateSync(disk, (2 + DATA_MIB + 2 * SLOT_MIB) * 2 ** 20);
  const partitions = `1MiB,${DATA_MIB}MiB\n,${SLOT_MIB}MiB\n,${SLOT_MIB}MiB\n`;
  shell('printf %s "$1" | sfdisk -q "$2"', partitions, disk);
  run("mkfs.ext4", "-q", "-E", `offset=${2 ** 20}`, "-d", data, disk, `${DATA_MIB}M`);
  const copy = (from: string, ...where: readonly string[]) =>
    run("dd", `if=${from}`, `of=${disk}`, "conv=notrunc", "status=none", ...where);
  copy(join(kit, "usr/lib/grub/i386-pc/boot.img"), "bs=440", "count=1");
  copy(join(kit, "core.img"), "seek=1");
  copy(image, "bs=1M", `seek=${1 + DATA_MIB}`);
}

/** Creates the link of a virtual machine, and returns the command that runs it. It needs no KVM. */
export function vmCommand(settings: LabSettings, host: LabHost): string[] {
  const tap = `vb-${host.container}`;
  if (!hasLink(tap)) run("ip", "tuntap", "add", tap, "mode", "tap");
  run("ip", "link", "set", tap, "master", settings.bridge, "up");
  const octets = host.address
    .split(".")
    .map((octet) => Number(octet).toString(16).padStart(2, "0"));
  return [
    "qemu-system-x86_64",
    "-accel",
    "tcg",
    "-m",
    "512",
    "-nodefaults",
    "-display",
    "none",
    "-serial",
    "stdio",
    "-cpu",
    "qemu64,+rdrand",
    "-drive",
    `file=${vmDisk(settings, host.name)},format=raw,if=virtio,cache=unsafe`,
    "-drive",
    `file=${join(ensureKit(settings), "shared.img")},format=raw,if=virtio,readonly=on`,
    "-netdev",
    `tap,id=net,ifname=${tap},script=no,downscript=no`,
    "-device",
    `virtio-net-pci,netdev=net,mac=02:01:${octets.join(":")},romfile=`,
  ];
}
