import {
  type Node,
  parseIgnition,
  type Reporter,
  type Rules,
  UNSUPPORTED,
} from "../ignition/index.js";
import type {
  BootDevice,
  ButaneConfig,
  ButaneFilesystem,
  ButaneResource,
  GrubUser,
  Tree,
} from "./config.js";
import type { Dialect } from "./dialect.js";

/** Butane's checks before it translates (base/v0_x/validate.go, config/fcos/v1_x/validate.go), in its words. */
export const BUTANE_RULES: Rules<Dialect> = {
  Config({ storage = {}, bootDevice }: ButaneConfig, { error, warn }, { fcos }) {
    if (fcos < 6) return;
    const fresh = ["/dev/disk/by-id/coreos-boot-disk", ...(bootDevice?.mirror?.devices ?? [])];
    for (const [i, { device, wipeTable, partitions = [] }] of (storage.disks ?? []).entries()) {
      if (wipeTable || fresh.includes(device)) continue;
      for (const [p, { number, label }] of partitions.entries()) {
        const text = `partitions cannot be reused by label; number must be specified except on boot disk (${fresh[0]}) or when wipe_table is true`;
        warn(
          !number && label !== undefined && text,
          "storage",
          "disks",
          i,
          "partitions",
          p,
          "number",
        );
      }
    }
    const filesystems: readonly ButaneFilesystem[] = storage.filesystems ?? [];
    for (const [i, { path, withMountUnit }] of filesystems.entries()) {
      if (!withMountUnit || path === undefined || /^\/(?:etc|var)(?:\/|$)/.test(path)) continue;
      const text = "path must be under /etc or /var if with_mount_unit is true";
      error(text, "storage", "filesystems", i, "path");
    }
  },

  Resource: checkResource,
  Reference: checkResource,
  Directory: (node: Node, report) => checkMode(node, report, true),
  File: (node: Node, report) => checkMode(node, report, false),
  Tree: ({ local }: Tree, { error }) => error(local === "" && "local is required"),
  Unit: checkContents,
  Dropin: checkContents,

  Filesystem({ withMountUnit, format, path }: ButaneFilesystem, { error }, { minor }) {
    if (!withMountUnit) return;
    if (!path && (minor < 3 || (format && format !== "swap"))) {
      error("path is required if with_mount_unit is true and format is not swap", "path");
    }
    error(!format && "format is required if with_mount_unit is true", "format");
  },

  BootDevice({ layout, luks = {}, mirror = {} }: BootDevice, report, { fcos }) {
    const { error, warn } = report;
    const isMirrored = Boolean(mirror.devices?.length);
    if (isMirrored && layout === undefined) {
      const text = "boot_device.layout should be specified when boot_device.mirror is specified";
      (fcos < 7 ? warn : error)(text, "mirror");
    }
    if (layout !== undefined) error(layoutProblem(layout, luks.device, fcos), "layout");
    const isMainframe = fcos >= 6 && layout?.startsWith("s390x") === true;
    if (isMainframe && isMirrored) {
      error("mirroring not supported on layouts: s390x-eckd, s390x-zfcp, s390x-virt", "layout");
    }
    if (luks.cex?.enabled) {
      const keys = layout === undefined ? ["luks", "cex"] : ["layout"];
      error(!isMainframe && "when using cex the targeted architecture must match s390x", ...keys);
      if (luks.tang?.length || luks.tpm2) error("cannot use cex with clevis", "luks");
    }
    // Butane checks this here, and again when it comes to the key.
    error(mirror.devices?.length === 1 && ONE_MIRROR, "mirror", "devices");
  },

  BootLuks({ device, tang = [], tpm2, cex }: NonNullable<BootDevice["luks"]>, { error }, { fcos }) {
    const hasMethod = tpm2 || cex?.enabled || tang.some((each) => Object.keys(each).length > 0);
    if (fcos >= 7 && device && !hasMethod) error("no method specified for luks", "luks");
  },

  Mirror({ devices }: NonNullable<BootDevice["mirror"]>, { error }) {
    error(devices?.length === 1 && ONE_MIRROR, "devices");
  },

  GrubUser({ name, passwordHash }: GrubUser, { error }) {
    error(name === "" && 'field "name" is required', "name");
    error(!passwordHash && 'field "password_hash" is required', "passwordHash");
  },
};

const ONE_MIRROR = "mirroring requires at least two devices";

function layoutProblem(layout: string, device: string | undefined, fcos: number): string | null {
  const mainframes = fcos < 6 ? [] : ["s390x-eckd", "s390x-virt", "s390x-zfcp"];
  const layouts = ["aarch64", "ppc64le", ...mainframes, "x86_64"];
  if (!layouts.includes(layout)) return `layout must be one of: ${layouts.join(", ")}`;
  const name = { "s390x-eckd": /\/dev\/dasd[a-z]$/, "s390x-zfcp": /\/dev\/sd[a-z]$/ }[layout];
  if (name === undefined || name.test(device ?? "")) return null;
  return device
    ? "device name must start with /dev/dasd on s390x-eckd layout or /dev/sd on s390x-zfcp layout"
    : "device is required for layouts: s390x-eckd, s390x-zfcp";
}

function checkContents(
  unit: { contents?: string; contentsLocal?: string },
  { error }: Reporter,
): void {
  if (unit.contents === undefined || unit.contentsLocal === undefined) return;
  error("only one of the following can be set: contents, contents_local", "contentsLocal");
}

function checkResource(resource: ButaneResource, report: Reporter, { minor }: Dialect): void {
  const given = (["local", "inline", "source"] as const).filter(
    (key) => resource[key] !== undefined,
  );
  if (given.length > 1) {
    const key = minor === 0 ? "inline" : (given.at(-1) ?? "");
    report.error("only one of the following can be set: inline, local, source", key);
  } else if (resource.inline !== undefined && report.path[1] === "config") {
    checkEmbedded(resource.inline, report, minor);
  }
}

/**
 * Checks a config that is merged, if it has the version that Butane translates to. The paths of its messages are those
 * within the embedded config, as in Butane.
 */
function checkEmbedded(text: string, report: Reporter, minor: number): void {
  const { messages } = parseIgnition(text, minor);
  if (messages.some((message) => message.text === UNSUPPORTED)) {
    const skipped =
      "skipping validation for the merge/replace ignition config due to an unkown version";
    report.warn(skipped, "version");
    return;
  }
  const unreadable = messages.find(({ severity }) => severity === "fatal");
  if (unreadable !== undefined) {
    report.add({ severity: "error", path: [], text: unreadable.text });
    report.error("config is not valid", "inline");
  } else for (const message of messages) report.add(message);
}

/** Warns of a mode that makes sense only if its digits are read as octal. */
function checkMode({ mode }: Node, { warn }: Reporter, isDirectory: boolean): void {
  if (mode === undefined || !/^[0-7]{1,4}$/.test(String(mode))) return;
  if (isTypical(mode, isDirectory) || !isTypical(Number.parseInt(String(mode), 8), isDirectory))
    return;
  const text =
    "unreasonable mode would be reasonable if specified in octal; remember to add a leading zero";
  warn(text, "mode");
}

function isTypical(mode: number, isDirectory: boolean): boolean {
  if (mode === 0) return true;
  let had = 0;
  // From others to the owner, rights only grow. Whoever has one may read, and all readers or none may execute.
  for (const rights of [mode & 7, (mode >> 3) & 7, (mode >> 6) & 7]) {
    if ((had & ~rights) !== 0 || (rights !== 0 && rights < 4)) return false;
    if (had !== 0 && (rights & 1) > (had & 1)) return false;
    had = rights;
  }
  const has = (bits: number, of = mode) => (of & bits) !== 0;
  if (had === 0) return false;
  if (isDirectory) return has(1, had) && !has(0o4000) && (!has(0o3000) || has(2, had));
  return !has(0o1000) && (!has(0o6000) || (has(1, had) && !has(2)));
}
