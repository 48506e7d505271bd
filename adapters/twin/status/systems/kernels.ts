/** Whether a host has a newer kernel than the one that it runs. */
import type { Look } from "../look.js";
import { dpkgOrder, type Order, rpmOrder } from "./package-order.js";

/** The kernels of Arch and Alpine, and unified images, have no version in their names. The folders of their modules do. */
export const KERNEL_SCRIPT = `part kernel uname -r
part kernels ls "$R/boot"
any "$R"/boot/vmlinu[xz]-[0-9]* || part modules ls "$R/lib/modules"
have dpkg && part dpkg true`;

/** How a family of distributions names its kernels. A host only ever boots kernels of one flavour. */
interface Naming {
  split(kernel: string): { readonly version: string; readonly flavour: string };
  readonly order: Order;
}

/** The flavour follows the version and its ABI, and may have digits: `6.1.0-18-rt-amd64`, `6.12.25+rpt-rpi-v7`. */
const OF_DEBIAN: Naming = {
  split(kernel) {
    const [, version = "", flavour = ""] = /^([^-]*(?:-\d[^-]*)?)(.*)$/.exec(kernel) ?? [];
    return { version, flavour };
  },
  order: dpkgOrder,
};

/** Words and numbers mix, as in `5.15.0-300.el9uek.x86_64` and `6.10.3-zen1-2-zen`. pacman orders versions as rpm does. */
const OF_OTHERS: Naming = {
  split: (kernel) => ({ version: kernel, flavour: kernel.replace(/[\d._-]+/g, "") }),
  order: rpmOrder,
};

/** Returns the newest kernel if the host does not run it. If that cannot be told, the look gets the reason. */
export function newerKernelIn(look: Look): string | undefined {
  const inBoot = look.text("kernels").matchAll(/^vmlinu[xz]-(?!0-rescue)(\d.*)$/gm);
  const withModules = look.text("modules").matchAll(/^(\d.*)$/gm);
  const installed = [...inBoot, ...withModules].map(([, kernel = ""]) => kernel);
  // Such a host gets its kernel from elsewhere, so no package can bring it a newer one.
  if (installed.length === 0 || look.has("container")) return undefined;
  const { split, order } = look.has("dpkg") ? OF_DEBIAN : OF_OTHERS;
  const compare: Order = (left, right) => order(split(left).version, split(right).version);
  const running = look.text("kernel");
  const newest = installed
    .filter((kernel) => split(kernel).flavour === split(running).flavour)
    .sort(compare)
    .at(-1);
  if (newest !== undefined && compare(newest, running) > 0) return newest;
  if (!installed.includes(running))
    look.doubt("updates", `the running kernel ${running} is none of those that are installed`);
  return undefined;
}
