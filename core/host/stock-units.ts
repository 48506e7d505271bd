/**
 * The units of CoreOS images from 2014 to 2018 that `vendor.ts` does not model: names, programs and
 * types from coreos-overlay, coreos/init, coreos-cloudinit's units/ and systemd 215 to 233, and some of Flatcar and Fedora CoreOS. Their
 * programs are not modelled. A unit of this list starts successfully, and a daemon runs until it is
 * stopped.
 */

/** Programs of services that keep running. "" is /usr/lib/systemd/NAME. */
const DAEMONS: Readonly<Record<string, string>> = {
  auditd: "/sbin/auditd",
  "autovt@": "/sbin/agetty",
  chronyd: "/usr/sbin/chronyd",
  "console-getty": "/sbin/agetty",
  "container-getty@": "/sbin/agetty",
  containerd: "/usr/bin/containerd",
  dbus: "/usr/bin/dbus-daemon",
  "debug-shell": "/bin/sh",
  "dm-event": "/usr/sbin/dmeventd",
  docker: "/usr/lib/coreos/dockerd",
  "early-docker": "/usr/lib/coreos/dockerd",
  emergency: "/sbin/sulogin",
  etcd: "/usr/bin/etcd",
  flanneld: "/usr/lib/coreos/flannel-wrapper",
  "getty@": "/sbin/agetty",
  "google-accounts-manager": "/usr/share/oem/google-daemon/manage_accounts.py",
  "google-address-manager": "/usr/share/oem/google-daemon/manage_addresses.py",
  "google-clock-sync-manager": "/usr/share/oem/google-daemon/manage_clock_sync.py",
  iscsid: "/usr/sbin/iscsid",
  kubelet: "/usr/bin/kubelet",
  "lvm2-lvmetad": "/sbin/lvmetad",
  mdmonitor: "/sbin/mdadm",
  "motd-http": "/usr/bin/motd-http",
  "nfs-blkmap": "/usr/sbin/blkmapd",
  "nfs-idmapd": "/usr/sbin/rpc.idmapd",
  "nfs-mountd": "/usr/sbin/rpc.mountd",
  nfsd: "/usr/sbin/rpc.nfsd",
  nmbd: "/usr/sbin/nmbd",
  "nova-agent": "/usr/share/oem/nova-agent/nova-agent",
  nscd: "/usr/sbin/nscd",
  ntpd: "/usr/sbin/ntpd",
  podman: "/usr/bin/podman",
  polkit: "/usr/lib/polkit-1/polkitd",
  rescue: "/sbin/sulogin",
  "rkt-api": "/usr/bin/rkt",
  "rkt-metadata": "/usr/bin/rkt",
  "rpc-gssd": "/usr/sbin/rpc.gssd",
  "rpc-idmapd": "/usr/sbin/rpc.idmapd",
  "rpc-mountd": "/usr/sbin/rpc.mountd",
  "rpc-statd": "/sbin/rpc.statd",
  "rpc-svcgssd": "/usr/sbin/rpc.svcgssd",
  "rpm-ostreed": "/usr/bin/rpm-ostree",
  rpcbind: "/usr/bin/rpcbind",
  saslauthd: "/usr/sbin/saslauthd",
  "serial-getty@": "/sbin/agetty",
  smbd: "/usr/sbin/smbd",
  sshd: "/usr/sbin/sshd",
  "sshd@": "/usr/sbin/sshd",
  sssd: "/usr/sbin/sssd",
  "systemd-hostnamed": "",
  "systemd-importd": "",
  "systemd-initctl": "",
  "systemd-journal-gatewayd": "",
  "systemd-journal-remote": "",
  "systemd-journal-upload": "",
  "systemd-journald": "",
  "systemd-localed": "",
  "systemd-logind": "",
  "systemd-machined": "",
  "systemd-networkd": "",
  "systemd-nspawn@": "/usr/bin/systemd-nspawn",
  "systemd-resolved": "",
  "systemd-timedated": "",
  "systemd-timesyncd": "",
  "systemd-udevd": "",
  tcsd: "/usr/sbin/tcsd",
  tlsdate: "/usr/bin/tlsdated",
  tpmd: "/usr/sbin/tpmd",
  "user@": "/usr/lib/systemd/systemd",
  vmtoolsd: "/usr/share/oem/bin/vmtoolsd",
  waagent: "/usr/share/oem/bin/waagent",
  winbindd: "/usr/sbin/winbindd",
};

/** Services of Type=oneshot. Their programs end after a moment. */
const ONESHOTS: readonly string[] = [
  "afterburn afterburn-sshkeys@ ensure-sysext kdump systemd-sysext systemd-sysupdate",
  "addon-config@ addon-run@ audit-rules auth-rpcgss-module fstrim nfs-server nfs-utils",
  "clean-ca-certificates coreos-c10n coreos-metadata",
  "coreos-metadata-sshkeys@ coreos-setup-environment coreos-tmpfiles extend-filesystems",
  "flannel-docker-opts google-startup-scripts google-startup-scripts-onboot ignition-disks",
  "ignition-files ignition-quench ip6tables-restore ip6tables-store iptables-restore",
  "iptables-store iscsi-init iscsid-initiatorname issuegen kmod-static-nodes ldconfig ldsocache",
  "logrotate lvm2-activation lvm2-monitor motdgen ntpdate oem-cloudinit oem-gce packet-phone-home",
  "quotaon remount-root remount-usr resize-btrfs rkt-gc rpc-statd-notify setup-nsswitch sntp",
  "ssh-key-proc-cmdline sshd-keygen system-cloudinit@ systemd-ask-password-console",
  "systemd-ask-password-wall systemd-backlight@ systemd-binfmt systemd-firstboot systemd-fsck@",
  "systemd-fsck-root systemd-hwdb-update systemd-journal-catalog-update systemd-journal-flush",
  "systemd-machine-id-commit systemd-modules-load systemd-networkd-wait-online systemd-quotacheck",
  "systemd-random-seed systemd-remount-fs systemd-rfkill@ systemd-sysctl systemd-sysusers",
  "systemd-tmpfiles-clean systemd-tmpfiles-setup systemd-tmpfiles-setup-dev systemd-udev-settle",
  "systemd-udev-trigger systemd-update-done systemd-update-utmp systemd-user-sessions",
  "systemd-vconsole-setup torcx-profile-populate update-ca-certificates update-engine-stub",
  "user-cloudinit-proc-cmdline user-cloudinit@ user-config-ovfenv user-configdrive",
  "user-configvirtfs xenserver-pv-version",
].flatMap((line) => line.split(" "));

/** Sockets and their addresses. */
const SOCKETS: Readonly<Record<string, string>> = {
  dbus: "/run/dbus/system_bus_socket",
  "dm-event": "/run/dmeventd-client",
  docker: "/var/run/docker.sock",
  "early-docker": "/var/run/early-docker.sock",
  fleet: "/var/run/fleet.sock",
  iscsid: "@ISCSIADM_ABSTRACT_NAMESPACE",
  "lvm2-lvmetad": "/run/lvm/lvmetad.socket",
  podman: "/run/podman/podman.sock",
  "rkt-metadata": "/run/rkt/metadata-svc.sock",
  rpcbind: "/run/rpcbind.sock",
  sshd: "22",
  syslog: "/run/systemd/journal/syslog",
  "systemd-initctl": "/run/systemd/initctl/fifo",
  "systemd-journal-gatewayd": "19531",
  "systemd-journal-remote": "19532",
  "systemd-journald": "/run/systemd/journal/socket",
  "systemd-journald-audit": "/run/systemd/journal/audit",
  "systemd-journald-dev-log": "/run/systemd/journal/dev-log",
  "systemd-networkd": "/run/systemd/networkd",
  "systemd-udevd-control": "/run/udev/control",
  "systemd-udevd-kernel": "/run/udev/kernel",
};

/**
 * Sockets of a service with another name. `NAME@` means that each connection has a service of its
 * own.
 */
const SERVICE_OF_SOCKET: Readonly<Record<string, string>> = {
  sshd: "sshd@",
  syslog: "syslog@",
  "systemd-journald-audit": "systemd-journald",
  "systemd-journald-dev-log": "systemd-journald",
  "systemd-udevd-control": "systemd-udevd",
  "systemd-udevd-kernel": "systemd-udevd",
};

/** Targets without units of their own. Each is reached at once. */
const TARGETS: readonly string[] = [
  "bluetooth busnames cloud-config coreos-metadata coreos-startup cryptsetup cryptsetup-pre dbus",
  "early-docker emergency final getty getty-pre graphical http-daemon ignition initrd initrd-fs",
  "initrd-root-fs local-fs-pre machines mail-transfer-agent metadata nfs-client nfs-server",
  "nss-lookup nss-user-lookup printer remote-cryptsetup remote-fs remote-fs-pre rpcbind sigpwr",
  "sleep smartcard sound swap syslog system-config system-update time-set time-sync torcx",
  "user-config",
].flatMap((line) => line.split(" "));

const TIMERS: readonly string[] = [
  "fstrim",
  "logrotate",
  "motdgen",
  "rkt-gc",
  "systemd-sysupdate",
  "systemd-tmpfiles-clean",
  "update-engine-stub",
];

/** Path units and the paths that they watch. */
const PATHS: Readonly<Record<string, string>> = {
  motdgen: "/run/flannel",
  "systemd-ask-password-console": "/run/systemd/ask-password",
  "systemd-ask-password-wall": "/run/systemd/ask-password",
  "user-cloudinit@": "%f",
  "user-configdrive": "/media/configdrive",
};

/** What each mount unit mounts. The mount point follows from the unit's name. */
const MOUNTS: Readonly<Record<string, string>> = {
  boot: "/dev/disk/by-label/EFI-SYSTEM",
  "dev-hugepages": "hugetlbfs",
  "dev-mqueue": "mqueue",
  media: "tmpfs",
  "media-configdrive": "/dev/disk/by-label/config-2",
  "media-configvirtfs": "config-2",
  "proc-fs-nfsd": "nfsd",
  "proc-sys-fs-binfmt_misc": "binfmt_misc",
  "proc-xen": "xenfs",
  "sys-fs-fuse-connections": "fusectl",
  "sys-kernel-config": "configfs",
  "sys-kernel-debug": "debugfs",
  tmp: "tmpfs",
  "usr-share-oem": "/dev/disk/by-label/OEM",
  "var-lib-nfs-rpc_pipefs": "rpc_pipefs",
};

/** Dependencies that operators notice: one service replaces the other. */
const CONFLICTS: Readonly<Record<string, string>> = {
  etcd: "etcd2.service",
  ntpd: "systemd-timesyncd.service",
  ntpdate: "systemd-timesyncd.service",
  sntp: "systemd-timesyncd.service",
};

/** etcd 3 of later images, which runs the modelled etcd. */
const ETCD_MEMBER = `[Unit]
Description=etcd (System Application Container)
Wants=network-online.target
After=network-online.target
Conflicts=etcd.service etcd2.service

[Service]
Type=notify
Restart=on-failure
RestartSec=10
TimeoutStartSec=0
ExecStart=/usr/lib/coreos/etcd-wrapper $ETCD_OPTS

[Install]
WantedBy=multi-user.target
`;

/** Units that shut the host down when they are started. */
const POWER: Readonly<Record<string, string>> = {
  halt: "poweroff",
  kexec: "reboot",
  poweroff: "poweroff",
  reboot: "reboot",
};

/** The names of the stock services, sockets, targets and timers. */
export const STOCK_NAMES: readonly string[] = Object.entries({
  service: [...Object.keys(DAEMONS), ...ONESHOTS, "etcd-member"],
  socket: Object.keys(SOCKETS),
  target: TARGETS,
  timer: TIMERS,
}).flatMap(([type, stems]) => stems.map((stem) => `${stem}.${type}`));

/**
 * Returns the unit file of a stock unit, or null if the image has none of this name. `name` is a
 * unit's name without its instance, such as `getty@.service`. Devices and slices always exist.
 */
export function stockUnit(name: string): string | null {
  const dot = name.lastIndexOf(".");
  const stem = name.slice(0, dot);
  switch (name.slice(dot + 1)) {
    case "service":
      return service(stem);
    case "socket":
      return stem in SOCKETS ? socket(stem, serviceStem(stem)) : null;
    case "target":
      if (stem in POWER) return `[Unit]\nRequires=systemd-${stem}.service\n`;
      if (stem === "default") return "[Unit]\nRequires=multi-user.target\n";
      return TARGETS.includes(stem) ? `[Unit]\nDescription=${stem}\n` : null;
    case "timer":
      return TIMERS.includes(stem) ? "[Timer]\nOnCalendar=daily\n" : null;
    case "path":
      return stem in PATHS ? `[Path]\nDirectoryNotEmpty=${PATHS[stem]}\n` : null;
    case "mount":
      return stem in MOUNTS ? `[Mount]\nWhat=${MOUNTS[stem]}\nWhere=${mountPoint(stem)}\n` : null;
    case "device":
    case "slice":
      return `[Unit]\nDescription=${stem}\n`;
    default:
      return null;
  }
}

/**
 * Returns the file of a stock socket whose service already runs. systemd refuses to start a socket
 * after its service. On a real host the socket was opened first, so this file names another
 * service.
 */
export function lateSocket(name: string): string {
  const stem = name.replace(/\.socket$/, "");
  return socket(stem, `${stem}@`);
}

/** Returns the service of a stock socket. */
export const serviceOfSocket = (name: string): string =>
  `${serviceStem(name.replace(/\.socket$/, ""))}.service`;

const serviceStem = (socket: string): string => SERVICE_OF_SOCKET[socket] ?? socket;

/**
 * Whether a process is the program of a stock service, and not one that a drop-in has replaced it
 * with.
 */
export function isStockProgram(unit: string, program: string): boolean {
  const stem = unit.replace(/@.*/, "@").replace(/\.service$/, "");
  return ONESHOTS.includes(stem) || (stem in DAEMONS && programOf(stem) === program);
}

const programOf = (stem: string): string => DAEMONS[stem] || `/usr/lib/systemd/${stem}`;

function service(stem: string): string | null {
  if (stem === "etcd-member") return ETCD_MEMBER;
  const power = /^systemd-(.*)$/.exec(stem)?.[1] ?? "";
  if (power in POWER) return `[Unit]\nSuccessAction=${POWER[power]}\n[Service]\nType=oneshot\n`;
  const isConnection = stem.endsWith("@") && stem.slice(0, -1) in SOCKETS && !(stem in DAEMONS);
  const isOneshot = isConnection || ONESHOTS.includes(stem);
  if (!isOneshot && !(stem in DAEMONS)) return null;
  const sockets = Object.keys(SOCKETS).filter((each) => serviceStem(each) === stem);
  const lines = [
    "[Unit]",
    `Description=${stem}`,
    ...sockets.flatMap((each) => [`Wants=${each}.socket`, `After=${each}.socket`]),
    ...(stem in CONFLICTS ? [`Conflicts=${CONFLICTS[stem]}`] : []),
    "[Service]",
    ...(isOneshot
      ? ["Type=oneshot", "RemainAfterExit=yes", `ExecStart=/usr/bin/${stem.replace("@", "")}`]
      : [`ExecStart=${programOf(stem)}`, "Restart=on-failure"]),
    "[Install]",
    "WantedBy=multi-user.target",
  ];
  return `${lines.join("\n")}\n`;
}

function socket(stem: string, service: string): string {
  const name = service.endsWith("@") ? `${service}0` : service;
  return `[Socket]\nListenStream=${SOCKETS[stem]}\nService=${name}.service\n[Install]\nWantedBy=sockets.target\n`;
}

/** Where a mount unit mounts: `-` separates directories. */
const mountPoint = (stem: string): string => `/${stem.replaceAll("-", "/")}`;
