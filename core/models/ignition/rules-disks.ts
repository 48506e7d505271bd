import { parseJson } from "../../kernel/index.js";
import { utf8 } from "../cloudconfig/index.js";
import type { Clevis, Disk, Filesystem, Luks, Partition, Raid, Tang } from "./config.js";
import type { Rules } from "./shapes.js";
import { cleanPath, schemeOf, sourceProblem } from "./url.js";

/** Returns why Ignition refuses a path, or null. */
export function pathProblem(path: string): string | null {
  if (path === "") return "path not specified";
  if (!path.startsWith("/")) return "path not absolute";
  return cleanPath(path) === path ? null : "path is not fully simplified";
}

/** The file systems, with the most bytes that their label may have. */
const FORMATS: ReadonlyMap<string, number> = new Map(
  Object.entries({ ext4: 16, btrfs: 256, xfs: 12, swap: 15, vfat: 11 }),
);

const GUID = /^(?:|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})$/i;

/** Ignition's checks of disks, file systems, RAID and encryption (config/v3_x/types), by the minor version. */
export const DISK_RULES: Rules<number> = {
  Disk({ device, partitions = [] }: Disk, { error }) {
    if (device === "") return error("disk device is required", "device");
    error(pathProblem(device), "device");
    const report = (index: number, text: string) => error(index >= 0 && text, "partitions", index);
    report(
      repeated(partitions.map(({ number }) => number || undefined)),
      "partition numbers collide",
    );
    report(overlapping(partitions), "partitions overlap");
    if (
      partitions.some(({ number }) => !number) &&
      partitions.some((p) => p.shouldExist === false)
    ) {
      const text =
        "shouldExist is false for a partition and other partition(s) has start or size 0";
      error(text, "partitions");
    }
    report(
      repeated(partitions.map(({ label }) => label)),
      "cannot use the same partition label twice",
    );
  },

  Partition(partition: Partition, { error }) {
    const { label, guid, typeGuid, startMiB, sizeMiB } = partition;
    const isDescribed = guid || typeGuid || (label ?? startMiB ?? sizeMiB) !== undefined;
    if (partition.shouldExist === false && isDescribed) {
      error("shouldExist specified false with other options also specified");
    }
    if (!partition.number && label === undefined) {
      error("a partition number >= 1 or a label must be specified");
    }
    if (utf8(label ?? "").length > 36)
      error("partition labels may not exceed 36 characters", "label");
    else if (label?.includes(":")) {
      error("partition label will be truncated to text before the colon", "label");
    }
    for (const key of ["guid", "typeGuid"] as const) {
      const text = `doesn't match the form "01234567-89AB-CDEF-EDCB-A98765432101"`;
      error(!GUID.test(partition[key] ?? "") && text, key);
    }
  },

  Filesystem(filesystem: Filesystem, { error }, minor) {
    const { device, format, label, path, uuid, wipeFilesystem, options, mountOptions } = filesystem;
    if (path) error(pathProblem(path), "path");
    error(pathProblem(device), "device");
    if (!format) {
      if (path || label || uuid || wipeFilesystem || options?.length || mountOptions?.length) {
        const others = "path, label, uuid, wipeFilesystem, options, or mountOptions";
        error(`format cannot be empty when ${others} is specified`, "format");
      }
      if (label) error("filesystem must specify format if label is specified", "label");
      return;
    }
    const max = FORMATS.get(format);
    if (max === undefined) {
      error((format !== "none" || minor < 3) && "invalid filesystem format", "format");
    } else if (utf8(label ?? "").length > max) {
      error(
        `filesystem labels cannot be longer than ${max} characters when using ${format}`,
        "label",
      );
    }
  },

  Raid({ level = "", spares, devices = [] }: Raid, { error }, minor) {
    if (/^(?:linear|raid0|0|stripe)$/.test(level)) {
      if (spares) error("spares unsupported for linear and raid0 arrays", "level");
    } else if (!/^(?:mirror|(?:raid)?(?:1|4|5|6|10))$/.test(level)) {
      error(
        level === "" && minor >= 3 ? "raid level is required" : "unrecognized raid level",
        "level",
      );
    }
    error(devices.length === 0 && "raid devices required", "devices");
    for (const [i, device] of devices.entries()) error(pathProblem(device), "devices", i);
  },

  Luks({ name, label = "", device, clevis = {}, keyFile, cex }: Luks, { error }, minor) {
    error(name.includes("/") && "device names cannot contain slashes", "name");
    if (utf8(label).length > 47)
      error("luks device labels cannot be longer than 47 characters", "label");
    error(device ? pathProblem(device) : "disk device is required", "device");
    const hasPins = Boolean(clevis.tang?.length || clevis.tpm2 || clevis.threshold);
    const isCustom = minor < 3 ? clevis.custom !== undefined : Boolean(clevis.custom?.pin);
    if (isCustom && hasPins) {
      error("cannot use custom clevis config with tpm2, tang, or threshold", "clevis");
    }
    const source = keyFile?.source;
    if (source && sourceProblem(source, minor) !== null) error("invalid key-file source", "keys");
    if (cex?.enabled !== true) return;
    error((isCustom || hasPins) && "cannot use cex with clevis", "cex");
    if (source) error("cannot use key file with cex", "cex");
  },

  ClevisCustom({ pin, config, needsNetwork }: NonNullable<Clevis["custom"]>, { error }, minor) {
    if (!pin && !config && (minor < 3 || !needsNetwork)) return;
    if (!pin && minor >= 3) error("missing required custom clevis pin", "pin");
    else if (minor < 6 && !/^(?:tpm2|tang|sss)$/.test(pin ?? ""))
      error("unsupported clevis pin", "pin");
    error(!config && "missing required custom clevis config", "config");
  },

  Tang({ url = "", thumbprint, advertisement }: Tang, { error }) {
    const scheme = schemeOf(url);
    error(
      scheme === null ? "unable to parse url" : !/^https?$/.test(scheme) && "invalid url scheme",
      "url",
    );
    error(!thumbprint && "thumbprint is required", "thumbprint");
    if (advertisement && parseJson(advertisement) === undefined)
      error("advertisement is not valid JSON", "advertisement");
  },
};

/** The index of the first value that occurred before, or -1. */
function repeated(values: readonly unknown[]): number {
  return values.findIndex((value, i) => value !== undefined && values.indexOf(value) < i);
}

/** The index of a partition that overlaps another one, or -1. Only those with a fixed place and size count. */
function overlapping(partitions: readonly Partition[]): number {
  const spans = partitions.map(({ startMiB: start, sizeMiB: size }) =>
    start && size !== undefined ? { start, end: start + (size || 1) - 1 } : null,
  );
  for (const span of spans) {
    if (span === null) continue;
    const other = spans.findIndex(
      (each) => each !== null && each !== span && span.start <= each.end && each.start <= span.end,
    );
    if (other >= 0) return other;
  }
  return -1;
}
