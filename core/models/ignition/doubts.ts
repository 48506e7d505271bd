import type { Disk, IgnitionConfig, KeyPath } from "./config.js";
import type { Image } from "./image.js";

/**
 * An entry at which Ignition fails on the stock image. It is not certain, because an installer, a custom image or a config
 * that merges this one can add users and change disks.
 */
export interface Doubt {
  readonly at: KeyPath;
  readonly found: string;
  readonly advice: string;
}

/**
 * Compares the users, groups and partitions that a config names with those of an image.
 *
 * @param whole - the config with all that it merges
 */
export function bootDoubts(config: IgnitionConfig, whole: IgnitionConfig, image: Image): Doubt[] {
  const { disks = [] } = config.storage ?? {};
  const all = [
    ...unknownOwners(config, whole, image),
    ...refusedUsers(config, whole, image),
    ...closedGroups(config, image),
    ...existingFiles(config, image),
    ...disks.flatMap((disk, i) => bootDiskDoubts(disk, ["storage", "disks", i], image)),
    ...filesystemDoubts(config, whole, image),
  ];
  return all.filter(({ found }, i) => all.findIndex((each) => each.found === found) === i);
}

function* unknownOwners(
  { storage = {}, passwd }: IgnitionConfig,
  whole: IgnitionConfig,
  image: Image,
): Generator<Doubt> {
  const { users = [], groups = [] } = whole.passwd ?? {};
  // useradd creates a group with the user's name, unless it is told otherwise.
  const withGroup = users.filter((user) => !user.noUserGroup && !user.primaryGroup);
  const known = {
    user: new Set([...image.users, ...users.map(({ name }) => name)]),
    group: new Set([...image.groups, ...[...groups, ...withGroup].map(({ name }) => name)]),
  };
  const check = (kind: "user" | "group", at: KeyPath, name = ""): Doubt[] => {
    const isId = /^\d+$/.test(name);
    // useradd takes numbers as well as names.
    if (name === "" || known[kind].has(name) || (isId && at[0] === "passwd")) return [];
    const found = `the ${kind} ${name}, which neither the config nor the image has`;
    const advice = isId ? `Write id: ${name}.` : `Add it to passwd.${kind}s, or correct the name.`;
    return [{ at, found, advice }];
  };
  for (const [i, user] of (passwd?.users ?? []).entries()) {
    yield* check("group", ["passwd", "users", i, "primaryGroup"], user.primaryGroup);
    for (const [j, names] of (user.groups ?? []).entries()) {
      for (const name of names.split(","))
        yield* check("group", ["passwd", "users", i, "groups", j], name);
    }
  }
  for (const list of ["directories", "files", "links"] as const) {
    for (const [i, node] of (storage[list] ?? []).entries()) {
      for (const kind of ["user", "group"] as const)
        yield* check(kind, ["storage", list, i, kind, "name"], node[kind]?.name);
    }
  }
}

/** Groups of the image that can own files, but that useradd cannot change. */
function* closedGroups({ passwd }: IgnitionConfig, image: Image): Generator<Doubt> {
  const { groups, joinable = groups } = image;
  for (const [i, user] of (passwd?.users ?? []).entries()) {
    for (const [j, names] of (user.groups ?? []).entries()) {
      for (const name of names.split(",")) {
        if (!groups.includes(name) || joinable.includes(name)) continue;
        const found = `the group ${name}, which is only in /usr/lib/group, where no user can join it`;
        const advice = "Let a unit copy its line to /etc/group and then run usermod.";
        yield { at: ["passwd", "users", i, "groups", j], found, advice };
      }
    }
  }
}

/** New users that useradd refuses, or whose keys Ignition cannot write. */
function* refusedUsers(
  { passwd }: IgnitionConfig,
  whole: IgnitionConfig,
  image: Image,
): Generator<Doubt> {
  const groups = (whole.passwd?.groups ?? []).map(({ name }) => name);
  const core = whole.passwd?.users?.find(({ name }) => name === "core");
  const owners = new Map<number | undefined, string>();
  if (core?.shouldExist !== false) owners.set(core?.uid ?? image.coreUid, "core");
  for (const [i, user] of (passwd?.users ?? []).entries()) {
    const { name, uid } = user;
    if (image.users.includes(name) || user.shouldExist === false) continue;
    const at = ["passwd", "users", i];
    if (groups.includes(name) && !user.primaryGroup && !user.noUserGroup) {
      const found = `the user ${name}, for whom useradd would create the group ${name} again`;
      yield { at, found, advice: `Add primary_group: ${name}.` };
    }
    if (owners.has(uid)) {
      const found = `the uid ${uid} for both ${owners.get(uid)} and ${name}`;
      yield { at: [...at, "uid"], found, advice: "Choose another." };
    } else if (uid !== undefined) owners.set(uid, name);
    // Ignition writes the keys as that user, who cannot create a directory in /home.
    if (user.noCreateHome && !user.homeDir && user.sshAuthorizedKeys?.length) {
      const found = `SSH keys for ${name}, who has no home directory`;
      yield { at: [...at, "noCreateHome"], found, advice: "Remove no_create_home." };
    }
  }
}

function* existingFiles({ storage = {} }: IgnitionConfig, image: Image): Generator<Doubt> {
  for (const list of ["files", "links"] as const) {
    for (const [i, { path, overwrite }] of (storage[list] ?? []).entries()) {
      if (overwrite || !image.likelyFiles.includes(path)) continue;
      const found = `${path}, which the image may have already`;
      yield { at: ["storage", list, i, "path"], found, advice: "Add overwrite: true." };
    }
  }
}

const BOOT_DISK = "/dev/disk/by-id/coreos-boot-disk";
const FIRST_DISK = /^\/dev\/(?:[sv]da|xvda|nvme0n1|mmcblk0)$/;

/** Follows "Partition Reuse Semantics" in Ignition's notes for operators. */
function bootDiskDoubts(disk: Disk, at: KeyPath, image: Image): Doubt[] {
  const { device, wipeTable, partitions = [] } = disk;
  if (device !== BOOT_DISK && !FIRST_DISK.test(device)) return [];
  const name = device === BOOT_DISK ? "the boot disk" : `${device} (usually the boot disk)`;
  if (wipeTable) {
    // Fedora CoreOS copies itself to a new layout that has partitions for the firmware, as for a mirror.
    if (
      partitions.some(({ label = "" }) =>
        /^(?:(?:bios|esp|prep)-\d+|EFI-SYSTEM|BIOS-BOOT)$/.test(label),
      )
    )
      return [];
    const found = `wipe_table for ${name}, which removes the partitions of the OS`;
    const advice = "Remove wipe_table, unless the OS runs from another disk or from memory.";
    return [{ at: [...at, "wipeTable"], found, advice }];
  }
  return partitions.flatMap((partition, i): Doubt[] => {
    const { number, label, sizeMiB, resize, wipePartitionEntry } = partition;
    const stock = image.partitions.find((each) =>
      number ? each.number === number : each.label === label,
    );
    if (stock === undefined || wipePartitionEntry) return [];
    const what = `partition ${stock.number} of ${name}, which the image has as ${stock.label}`;
    const here = [...at, "partitions", i];
    if (label !== undefined && label !== stock.label) {
      const advice = `Keep the image's label, or leave out the number to add a partition.`;
      return [{ at: here, found: `the label ${label} for ${what}`, advice }];
    }
    if (!sizeMiB || resize) return [];
    return [{ at: here, found: `a size for ${what}`, advice: "Add resize: true." }];
  });
}

function* filesystemDoubts(
  config: IgnitionConfig,
  { storage = {} }: IgnitionConfig,
  image: Image,
): Generator<Doubt> {
  const created = (storage.disks ?? []).flatMap(({ partitions = [] }) =>
    partitions.flatMap(({ label }) => label ?? []),
  );
  for (const [i, filesystem] of (config.storage?.filesystems ?? []).entries()) {
    const { device, format, wipeFilesystem } = filesystem;
    const [, kind, label] = /^\/dev\/disk\/by-(label|partlabel)\/([\w.-]+)$/.exec(device) ?? [];
    if (label === undefined || created.includes(label)) continue;
    const at = ["storage", "filesystems", i];
    const stock = image.partitions.find((each) => each.label.toLowerCase() === label.toLowerCase());
    if (stock?.label !== label) {
      // A data disk may be partitioned already, so a label is suspect only beside another that could be meant.
      const meant = stock !== undefined ? [stock.label] : kind === "partlabel" ? created : [];
      const found = `the device ${device}, which neither the config nor the image has`;
      if (meant.length > 0) yield { at, found, advice: `Did you mean ${meant.join(" or ")}?` };
    } else if (!wipeFilesystem && stock.format && format && format !== stock.format) {
      const found = `the format ${format} for ${label}, which is ${stock.format} in the image`;
      const advice = `Write format: ${stock.format}, or wipe_filesystem: true to replace it.`;
      yield { at: [...at, "format"], found, advice };
    } else if (wipeFilesystem && stock.format && format !== "none") {
      const isLabelled = storage.filesystems?.some(
        (each) => each.label === label || each.options?.some((option) => option.endsWith(label)),
      );
      const found = `a new file system on ${label} without that label, by which the host finds it`;
      if (!isLabelled) yield { at, found, advice: `Add label: ${label}.` };
    }
  }
}
