import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { type LabSettings, labPaths } from "./settings.js";
import { LabError, place, run, shell, whyNoVm } from "./shell.js";

/** In the order in which they load. criu needs the last two lines, even for a process without sockets. */
const MODULES = [
  "virtio_ring virtio virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci virtio_blk",
  "failover net_failover virtio_net squashfs overlay loop",
  "inet_diag tcp_diag udp_diag unix_diag netlink_diag af_packet_diag",
  "veth nfnetlink libcrc32c nf_tables",
].flatMap((line) => line.split(" "));

/** criu, and those of its libraries that the lab's root file system lacks. */
const CRIU = "criu libnet1 libnl-3-200 libprotobuf-c1 libnftables1 libnftnl11 libjansson4";

const GRUB_MODULES = "biosdisk part_msdos ext2 normal linux loadenv test echo halt serial terminal";

/** Mounts the slot between the shared root file system and a volatile layer, as a container's firmware does. */
const INIT = `#!/bin/busybox sh
set -e
/bin/busybox mount -t proc proc /proc; /bin/busybox --install -s /bin; mount -t devtmpfs dev /dev
for module in ${MODULES.join(" ")}; do insmod /modules/$module.ko; done
mount -t ext4 -o ro $slotdev /slot; mount -t ext4 -o ro /dev/vdb /shared
mount -t tmpfs rw /rw; mkdir /rw/changes /rw/work
mount -t overlay -o lowerdir=/slot:/shared,upperdir=/rw/changes,workdir=/rw/work overlay /new
mkdir -p /new/disk; mount -t ext4 /dev/vda1 /new/disk; mount --bind /new/disk/var /new/var
cp /new/disk/hostname /new/disk/machine-id /new/etc/
ip link set lo up; ip link set eth0 up; ip addr add $(cat /new/disk/address)/24 dev eth0
exec switch_root /new /sbin/init
`;

/**
 * Builds the parts that all virtual machines and their releases share, unless that is done. Returns the folder with `vmlinuz`,
 * `initrd.img`, `shared.img`, GRUB's `core.img`, and the unpacked packages.
 */
export function ensureKit(settings: LabSettings): string {
  const reason = whyNoVm();
  if (reason !== null) throw new LabError(reason);
  const { root, vmKit } = labPaths(settings);
  if (existsSync(vmKit)) return vmKit;
  const kit = `${vmKit}.building`;
  rmSync(kit, { recursive: true, force: true });
  const kernel = /Depends: (\S+)/.exec(run("apt-cache", "depends", "linux-image-cloud-amd64"))?.[1];
  if (kernel === undefined) throw new LabError("apt knows no kernel of Debian: apt-get update");
  unpack(kit, `${kernel} busybox-static grub-pc-bin grub-common`);
  shell(
    `cd "$1"; mv boot/vmlinuz-* vmlinuz
    usr/bin/grub-mkimage -d usr/lib/grub/i386-pc -O i386-pc -p '(hd0,msdos1)/' -o core.img ${GRUB_MODULES}`,
    kit,
  );
  writeInitrd(kit);
  writeSharedRoot(kit, root);
  renameSync(kit, vmKit);
  return vmKit;
}

function unpack(folder: string, packages: string): void {
  shell(
    'mkdir -p "$1"; cd "$1"; apt-get download $2; for deb in *.deb; do dpkg-deb -x "$deb" .; done; rm *.deb',
    folder,
    packages,
  );
}

function writeInitrd(kit: string): void {
  const initrd = join(kit, "initrd");
  for (const folder of ["bin", "modules", "dev", "proc", "slot", "shared", "rw", "new"]) {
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
}

/** The copy consists of hard links, so its files are replaced, and never written in place. */
function writeSharedRoot(kit: string, root: string): void {
  unpack(join(kit, "criu"), CRIU);
  shell(
    `cp -al "$2" "$1/shared"; cd "$1"
    cp -a --remove-destination criu/usr/sbin criu/usr/lib criu/lib shared/usr
    cp --remove-destination usr/bin/grub-editenv shared/usr/bin
    chroot shared criu --version
    mkfs.ext4 -q -O ^has_journal -d shared shared.img 1G; rm -r shared criu`,
    kit,
    root,
  );
}
