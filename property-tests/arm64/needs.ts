import { hasProgram } from "../lab/index.js";

/** Each program, and the package of Debian that has it. */
const PROGRAMS = {
  "qemu-system-aarch64": "qemu-system-arm",
  "aarch64-linux-gnu-gcc": "gcc-aarch64-linux-gnu",
  cpio: "cpio",
  "mkfs.ext4": "e2fsprogs",
  "apt-get": "apt",
  go: "golang",
};

export function whyNoArm64(): string | null {
  const [program, name] = Object.entries(PROGRAMS).find(([each]) => !hasProgram(each)) ?? [];
  return program === undefined ? null : `${program} is not installed (Debian has it in ${name})`;
}
