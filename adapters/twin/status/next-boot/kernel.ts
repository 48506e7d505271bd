/** Whether the newest kernel in /boot is whole, and whether another one would fit. Hosts with slots or unified images have none there. */
import type { BootRisk } from "../../../../core/operate/status/index.js";
import type { Look } from "../look.js";
import { dpkgOrder, rpmOrder } from "../systems/index.js";

export const KERNEL_FILE_SCRIPT = `if any "$R"/boot/vmlinu[xz]-[0-9]*; then
(cd "$R/boot" && stat -L -c '%s %n' vmlinu* init*) 2>/dev/null | part boot-files cat
part boot-space stat -f -c '%a %S' "$R/boot"
fi`;

const MEGABYTE = 1_000_000;

export function kernelRisks(look: Look): BootRisk[] {
  // A container boots no kernel.
  if (look.has("container")) return [];
  const sizesOf = (pattern: RegExp): Map<string, number> => {
    const files = [...look.text("boot-files").matchAll(pattern)];
    return new Map(files.map(([, bytes, version = ""]) => [version, Number(bytes)]));
  };
  const kernels = sizesOf(/^(\d+) vmlinu[xz]-(?!0-rescue)(\d.*)$/gm);
  const images = sizesOf(/^(\d+) init(?:rd\.img|ramfs|rd)-(?!0-rescue)(\d.*?)(?:\.img)?$/gm);
  const newest = [...kernels.keys()].sort(look.has("dpkg") ? dpkgOrder : rpmOrder).at(-1);
  if (newest === undefined) return [];
  const risks: BootRisk[] = [];
  // Some images of clouds boot without any.
  if (images.size > 0 && !images.get(newest))
    risks.push({ name: `kernel ${newest}`, reason: "has no initramfs in /boot" });
  const [blocks, blockSize] = look.text("boot-space").split(" ");
  const free = Number(blocks) * Number(blockSize);
  const needed = Math.max(...kernels.values()) + Math.max(0, ...images.values());
  if (free < needed) {
    const reason = `has no room for another kernel with its initramfs, which takes ${Math.ceil(needed / MEGABYTE)} MB`;
    risks.push({ name: "/boot", reason });
  }
  return risks;
}
