import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  truncateSync,
} from "node:fs";
import { basename, join } from "node:path";
import { writeData } from "./disk.js";
import { buildImage, type LabDefect, type LabImage } from "./images.js";
import type { LabCluster } from "./member.js";
import { raucConfig } from "./root.js";
import { type LabHost, type LabSettings, labPaths } from "./settings.js";
import { hasProgram, LabError, link, place, run } from "./shell.js";

/** In the order in which they load. */
const MODULES = [
  "virtio_ring",
  "virtio",
  "virtio_pci_legacy_dev",
  "virtio_pci_modern_dev",
  "virtio_pci",
  "virtio_blk",
  "failover",
  "net_failover",
  "virtio_net",
  "squashfs",
  "overlay",
  "loop",
];

/** Mounts the slot below a volatile layer. If it ends, the kernel panics. */
const INIT = `#!/bin/busybox sh
set -e
/bin/busybox mount -t proc proc /proc; /bin/busybox --install -s /bin; mount -t devtmpfs dev /dev
for module in ${MODULES.join(" ")}; do insmod /modules/$module.ko; done
mount -t squashfs -o ro $slotdev /slot; mount -t tmpfs rw /rw; mkdir /rw/changes /rw/work
mount -t overlay -o lowerdir=/slot,upperdir=/rw/changes,workdir=/rw/work overlay /new
[ ! -e /new/etc/systemd/system/panic.service ]
mkdir -p /new/disk; mount /dev/vda1 /new/disk; mount --bind /new/disk/var /new/var
cp /new/disk/hostname /new/disk/machine-id /new/etc/
ip link set lo up; ip link set eth0 up; ip addr add $(cat /new/disk/address)/24 dev eth0
exec switch_root /new /sbin/init
`;

/** Boots the first slot that is good and not on trial, with the variables that RAUC writes for GRUB. */
const GRUB = `load_env
for slot in $ORDER; do
  if [ $slot = A -a $A_OK = 1 -a $A_TRY = 0 ]; then A_TRY=1; partition=2; break; fi
  if [ $slot = B -a $B_OK = 1 -a $B_TRY = 0 ]; then B_TRY=1; partition=3; break; fi
done
if [ -z "$partition" ]; then halt; fi
save_env A_TRY B_TRY
linux /vmlinuz slotdev=/dev/vda$partition rauc.slot=$slot console=ttyS0 quiet panic=1 mitigations=off
initrd /initrd.img
boot
`;

/** Sizes of the data partition and of each slot, in MiB. The partitions begin at 1 MiB. */
const [DATA_MIB, SLOT_MIB] = [400, 300];

const kitOf = ({ directory }: LabSettings): string => join(directory, "vm-kit");

/** Runs a script of `sh`, whose arguments need no quoting. */
const shell = (script: string, ...words: readonly string[]): string =>
  run("sh", "-ec", script, "sh", ...words);

/** Unpacks Debian's kernel, GRUB and BusyBox, and builds the initial RAM disk, unless that is done. */
function ensureKit(settings: LabSettings): string {
  if (!["qemu-system-x86_64", "sfdisk", "mkfs.ext4"].every(hasProgram)) {
    throw new LabError("a virtual machine needs: apt-get install qemu-system-x86 fdisk e2fsprogs");
  }
  if (existsSync(kitOf(settings))) return kitOf(settings);
  const kit = `${kitOf(settings)}.building`;
  rmSync(kit, { recursive: true, force: true });
  mkdirSync(kit, { recursive: true });
  const kernel = /Depends: (\S+)/.exec(run("apt-cache", "depends", "linux-image-cloud-amd64"));
  const packages = [kernel?.[1] ?? "", "busybox-static", "grub-pc-bin", "grub-common"];
  shell(
    'cd "$1"; shift; apt-get download "$@"; for deb in *.deb; do dpkg-deb -x "$deb" .; done; mv boot/vmlinuz-* vmlinuz',
    kit,
    ...packages,
  );
  const initrd = join(kit, "initrd");
  for (const folder of ["bin", "modules", "dev", "proc", "slot", "rw", "new"]) {
    mkdirSync(join(initrd, folder), { recursive: true });
  }
  copyFileSync(join(kit, "bin/busybox"), join(initrd, "bin/busybox"));
  const modules = join(kit, "lib/modules");
  for (const path of readdirSync(modules, { recursive: true, encoding: "utf8" })) {
    if (!MODULES.includes(basename(path, ".ko")) || !path.endsWith(".ko")) continue;
    copyFileSync(join(modules, path), join(initrd, "modules", basename(path)));
  }
  place(initrd, "init", INIT, 0o755);
  shell('cd "$1"; find . | bin/busybox cpio -o -H newc >../initrd.img', initrd);
  run(
    join(kit, "usr/bin/grub-mkimage"),
    "-d",
    join(kit, "usr/lib/grub/i386-pc"),
    "-O",
    "i386-pc",
    "-p",
    "(hd0,msdos1)/",
    "-o",
    join(kit, "core.img"),
    "biosdisk",
    "part_msdos",
    "ext2",
    "normal",
    "linux",
    "loadenv",
    "test",
    "halt",
  );
  renameSync(kit, kitOf(settings));
  return kitOf(settings);
}

/** Builds a release for a virtual machine. Its image is the whole root file system, about 120 MB. */
export function vmImage(settings: LabSettings, version: string, defect: LabDefect): LabImage {
  const kit = ensureKit(settings);
  return buildImage(settings, `vm-${version}`, version, defect, (layer, slot) => {
    const config = raucConfig("bootloader=grub\ngrubenv=/disk/grubenv", ["/dev/vda2", "/dev/vda3"]);
    place(layer, "etc/rauc/system.conf", config);
    mkdirSync(join(layer, "usr/bin"));
    copyFileSync(join(kit, "usr/bin/grub-editenv"), join(layer, "usr/bin/grub-editenv"));
    for (const unit of ["systemd-networkd.service", "systemd-networkd.socket", "getty.target"]) {
      link(layer, `etc/systemd/system/${unit}`, "/dev/null");
    }
    const pack =
      'mkdir "$1.whole"; mount -t overlay -o "ro,lowerdir=$1:$2" overlay "$1.whole"; mksquashfs "$1.whole" "$3" -comp lz4 -quiet -no-progress -e usr/share/doc usr/share/man usr/share/locale';
    run("unshare", "--mount", "sh", "-ec", pack, "sh", layer, labPaths(settings).root, slot);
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
  for (const file of ["vmlinuz", "initrd.img"]) copyFileSync(join(kit, file), join(data, file));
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
  if (!existsSync(`/sys/class/net/${tap}`)) run("ip", "tuntap", "add", tap, "mode", "tap");
  run("ip", "link", "set", tap, "master", settings.bridge, "up");
  const octets = host.address
    .split(".")
    .map((octet) => Number(octet).toString(16).padStart(2, "0"));
  return [
    "qemu-system-x86_64",
    "-accel",
    "tcg",
    "-m",
    "1536",
    "-nodefaults",
    "-display",
    "none",
    "-serial",
    "stdio",
    "-device",
    "virtio-rng-pci",
    "-drive",
    `file=${vmDisk(settings, host.name)},format=raw,if=virtio,cache=unsafe`,
    "-netdev",
    `tap,id=net,ifname=${tap},script=no,downscript=no`,
    "-device",
    `virtio-net-pci,netdev=net,mac=02:01:${octets.join(":")},romfile=`,
  ];
}
