import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { type LabSettings, labPaths } from "./settings.js";
import { LabError, link, place, run } from "./shell.js";

/** What is wrong with a release of the lab. */
export const LAB_DEFECTS = {
  none: "it works",
  panic: "it reboots early in its boot",
  hang: "it never finishes its boot",
  sick: "its etcd doesn't start",
  "app-dies": "its app.service ends 40 s after the boot",
  "etcd-dies": "its etcd ends 2 minutes after the boot",
  "no-ssh": "it has no sshd",
  damaged: "one byte of its bundle has changed since it was signed",
  slow: "its installation pauses for 10 s in the middle of the write, while /run/lab-writing exists",
  plain: "it has no RAUC, like a host without slots",
} as const;

export type LabDefect = keyof typeof LAB_DEFECTS;

/** A release of the lab. */
export interface LabImage {
  /** The signed RAUC bundle. */
  readonly bundle: string;
  /** What the bundle writes to a slot. */
  readonly slot: string;
}

const SLOW_INSTALL = `#!/bin/sh
set -e
dd if="$RAUC_IMAGE_NAME" of="$RAUC_SLOT_DEVICE" bs=64 count=1 status=none
touch /run/lab-writing; sleep 10; rm /run/lab-writing
dd if="$RAUC_IMAGE_NAME" of="$RAUC_SLOT_DEVICE" status=none
`;

/** A generator of systemd. Units in its second folder take precedence over those of the release. */
const UNITS_FROM_DISK = '#!/bin/sh\n[ ! -d /disk/units ] || cp -a /disk/units/. "$2"\n';

const MEMBER_UNITS = ["etcd.service", "k3s.service"];

/** The units that a defect changes, and the settings that it adds to them. */
const BROKEN_UNITS: Partial<Record<LabDefect, readonly [readonly string[], string]>> = {
  sick: [MEMBER_UNITS, "ExecStart=\nExecStart=/bin/false"],
  "app-dies": [["app.service"], "RuntimeMaxSec=40"],
  "etcd-dies": [MEMBER_UNITS, "RuntimeMaxSec=120\nRestart=no"],
};

const guardFile = (name: string): string =>
  readFileSync(new URL(`../../guard/${name}`, import.meta.url), "utf8");

/** Builds a release. Its image is a layer of a few kB above the root file system that all hosts share. */
export function labImage(
  settings: LabSettings,
  version: string,
  defect: LabDefect = "none",
): LabImage {
  const name = `os-${version}`;
  return buildImage(settings, name, version, defect, (layer, slot) => {
    run("mksquashfs", layer, slot, "-comp", "lz4", "-quiet", "-no-progress");
  });
}

/** @param pack - writes the image of a slot from the folder with the files of the release */
export function buildImage(
  settings: LabSettings,
  name: string,
  version: string,
  defect: LabDefect,
  pack: (layer: string, slot: string) => void,
): LabImage {
  if (!/^\d[\w.-]*$/.test(version)) {
    throw new LabError(`${JSON.stringify(version)} is no version; expected one such as 2 or 2.1`);
  }
  const paths = labPaths(settings);
  const folder = join(paths.images, name);
  const [layer, content] = [join(folder, "layer"), join(folder, "content")];
  const image = { bundle: `${folder}.raucb`, slot: join(content, "root.img") };
  for (const path of [folder, image.bundle]) rmSync(path, { recursive: true, force: true });
  mkdirSync(content, { recursive: true });
  writeRelease(layer, version, defect);
  pack(layer, image.slot);
  const hook = defect === "slow" ? "hooks=install\n[hooks]\nfilename=hook\n" : "";
  if (hook !== "") place(content, "hook", SLOW_INSTALL, 0o755);
  const manifest = `[update]\ncompatible=lab\nversion=${version}\n[bundle]\nformat=plain\n[image.rootfs]\nfilename=root.img\n${hook}`;
  place(content, "manifest.raucm", manifest);
  const signature = [`--cert=${paths.certificate}`, `--key=${paths.signingKey}`];
  // The image is compressed already.
  run("rauc", "bundle", "--mksquashfs-args=-noD -noF", ...signature, content, image.bundle);
  if (defect === "damaged") {
    const file = openSync(image.bundle, "r+");
    // Behind the manifest, which a dry run would find damaged.
    writeSync(file, "!", 2048);
    closeSync(file);
  }
  return image;
}

function writeRelease(layer: string, version: string, defect: LabDefect): void {
  place(
    layer,
    "usr/lib/os-release",
    `ID=lab\nVERSION_ID=${version}\nPRETTY_NAME="Lab ${version}"\n`,
  );
  // On a busy machine, etcd starts before the host has its address. It would exit, and stay down.
  place(layer, "etc/sysctl.d/lab.conf", "net.ipv4.ip_nonlocal_bind = 1\n");
  const units = "etc/systemd/system";
  const enable = (unit: string, target: string, text: string): void => {
    place(layer, `${units}/${unit}`, text);
    link(layer, `${units}/${target}.wants/${unit}`, `../${unit}`);
  };
  place(layer, "etc/systemd/system-generators/lab", UNITS_FROM_DISK, 0o755);
  enable("app.service", "multi-user.target", "[Service]\nExecStart=/bin/sleep infinity\n");
  enable("orrery-guard.service", "sysinit.target", guardFile("orrery-guard.service"));
  place(layer, "usr/libexec/orrery-guard", guardFile("orrery-guard"), 0o755);
  const [broken = [], settings = ""] = BROKEN_UNITS[defect] ?? [];
  for (const unit of broken)
    place(layer, `${units}/${unit}.d/release.conf`, `[Service]\n${settings}\n`);
  if (defect === "plain") place(layer, "usr/bin/rauc", "");
  else if (defect === "no-ssh") {
    for (const unit of ["ssh.service", "ssh.socket"]) link(layer, `${units}/${unit}`, "/dev/null");
  } else if (defect === "panic" || defect === "hang") {
    const command = defect === "panic" ? "/bin/false" : "/bin/sleep infinity";
    const unit = `[Unit]\nDefaultDependencies=no\nBefore=sysinit.target\nFailureAction=reboot-immediate\n[Service]\nType=oneshot\nExecStart=${command}\n`;
    enable(`${defect}.service`, "sysinit.target", unit);
  }
}
