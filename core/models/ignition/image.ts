/** What Ignition finds on the root file system of a new host. */
export interface Image {
  /** Files and links to files. Only well-known ones are listed. */
  readonly files: ReadonlySet<string>;
  /** Those that some releases are known to have. */
  readonly likelyFiles: readonly string[];
  /** Links to directories, with their absolute targets. */
  readonly links: ReadonlyMap<string, string>;
  /** Directories below which nothing can be written. */
  readonly readOnly: readonly string[];
  /** The names in the root directory if none can be added, or else null. */
  readonly fixedRoot: ReadonlySet<string> | null;
  /** Links that a mount point cannot pass, with their targets. */
  readonly unmountable: ReadonlyMap<string, string>;
  /** The ID of the user core, unless a config sets it. */
  readonly coreUid: number;
  readonly users: readonly string[];
  readonly groups: readonly string[];
  /** The groups in /etc/group, if useradd cannot add a user to the others. */
  readonly joinable?: readonly string[];
  /** Those of the boot disk on x86-64. `format` is that of a file system with the same label. */
  readonly partitions: readonly {
    readonly number: number;
    readonly label: string;
    readonly format?: string;
  }[];
}

const words = (text: string): string[] => text.split(/\s+/);

const COMMON = words(`/etc/group /etc/gshadow /etc/nsswitch.conf /etc/os-release
  /etc/passwd /etc/profile /etc/shadow`);

const USR_MERGE = words("/bin /sbin /lib /lib64").map((path) => [path, `/usr${path}`] as const);

// Accounts are from flatcar/baselayout and coreos/fedora-coreos-config, with those that systemd and other packages add.
// A name too many only costs a warning, so each user is taken to have a group.
const USERS =
  words(`root bin daemon adm lp sync shutdown halt operator nobody core etcd polkitd sshd tcpdump tss dnsmasq
  systemd-bus-proxy systemd-coredump systemd-network systemd-oom systemd-resolve systemd-timesync systemd-journal-remote`);
const GROUPS =
  words(`sys tty disk mem kmem wheel floppy man audio cdrom tape video input lock render kvm sgx users sudo
  docker dialout utmp systemd-journal`);

function accounts(ownUsers: string, ownGroups: string): Pick<Image, "users" | "groups"> {
  const users = [...USERS, ...words(ownUsers)];
  return { users, groups: [...users, ...GROUPS, ...words(ownGroups)] };
}

/** From about this release on, the OEM partition has btrfs. */
const OEM_BTRFS = 2983;

/** Flatcar 3602 is the first stable release whose /etc is an overlay, with the image's files below it. */
const ETC_OVERLAY = 3602;

/** @param version - of the OS; the newest by default */
export function flatcarImage(version = ""): Image {
  const isOld = Number.parseInt(version, 10) < ETC_OVERLAY;
  const files = isOld
    ? words("/etc/group /etc/os-release /etc/passwd /etc/shadow")
    : [...COMMON, ...words("/etc/flatcar/update.conf /etc/security/limits.conf")];
  const links = new Map<string, string>([
    ...USR_MERGE,
    ["/etc/coreos", "/etc/flatcar"],
    ["/usr/share/oem", "/oem"],
  ]);
  return {
    files: new Set(files),
    links,
    readOnly: ["/usr"],
    fixedRoot: null,
    unmountable: new Map(),
    likelyFiles: ["/etc/localtime"],
    coreUid: 500,
    ...accounts(
      "news uucp man netperf messagebus syslog ntp dhcp docker tlsdate portage",
      "console cdrw usb nogroup",
    ),
    // build_library/disk_layout.json of flatcar/scripts.
    partitions: [
      { number: 1, label: "EFI-SYSTEM", format: "vfat" },
      { number: 2, label: "BIOS-BOOT" },
      { number: 3, label: "USR-A" },
      { number: 4, label: "USR-B" },
      {
        number: 6,
        label: "OEM",
        format: Number.parseInt(version, 10) < OEM_BTRFS ? "ext4" : "btrfs",
      },
      { number: 7, label: "OEM-CONFIG" },
      { number: 9, label: "ROOT", format: "ext4" },
    ],
  };
}

/** Fedora CoreOS. Links such as /opt and /home are not among `links`, because files work the same without them. */
export function fedoraImage(): Image {
  const own =
    words(`/etc/bashrc /etc/chrony.conf /etc/hosts /etc/containers/policy.json /etc/containers/registries.conf
    /etc/rpm-ostreed.conf /etc/security/limits.conf /etc/selinux/config /etc/ssh/sshd_config /etc/sudoers`);
  return {
    files: new Set([...COMMON, ...own]),
    links: new Map([...USR_MERGE, ["/usr/local", "/var/usrlocal"]]),
    readOnly: ["/usr"],
    // Those of compose_init_rootfs in rpm-ostree, and of the package filesystem.
    fixedRoot: new Set(
      words(
        "afs bin boot dev etc home lib lib64 media mnt opt ostree proc root run sbin srv sys sysroot tmp usr var",
      ),
    ),
    unmountable: new Map([
      ...words("/home /mnt /opt /srv").map((path) => [path, `/var${path}`] as const),
      ["/root", "/var/roothome"],
      ["/usr/local", "/var/usrlocal"],
    ]),
    likelyFiles: ["/etc/resolv.conf"],
    coreUid: 1000,
    // Mostly `etc-group-members` of the image's manifest. The others are in /usr/lib/group.
    joinable: words("root core wheel sudo adm systemd-journal docker"),
    ...accounts(
      "mail games ftp dbus avahi-autoipd rpc sssd dockerroot rpcuser nfsnobody kube chrony ceph cockpit-ws clevis zincati",
      "utempter ssh_keys dip cgred",
    ),
    partitions: [
      { number: 1, label: "BIOS-BOOT" },
      { number: 2, label: "EFI-SYSTEM", format: "vfat" },
      { number: 3, label: "boot", format: "ext4" },
      { number: 4, label: "root", format: "xfs" },
    ],
  };
}
