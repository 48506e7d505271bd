import { byVersion } from "../../../../core/rules/policy/index.js";
import { NIXOS_SCRIPT, readNixos } from "./nixos.js";
import type { System } from "./system.js";

/** A kernel's name without its numbers: `-amd64` of `6.1.0-18-amd64`. */
const flavourOf = (kernel: string): string => kernel.replace(/[\d._-]+/g, "");

/** Hosts without slots. `reboot-required` is only a convention, so the kernels are compared as well. */
export const packages: System = {
  name: "packages",
  test: 'have dpkg || have rpm || have apk || have pacman || any "$R"/run/booted-system',
  script: `part kernel uname -r
part kernels ls "$R/boot"
any "$R"/boot/vmlinuz-[a-z]* && part modules ls "$R/lib/modules"
${NIXOS_SCRIPT}
have apt-config && part apt apt-config shell on APT::Periodic::Unattended-Upgrade reboots Unattended-Upgrade::Automatic-Reboot/b`,
  read(look) {
    if (look.has("nixos")) return readNixos(look);
    const running = look.text("kernel");
    const inBoot = look.text("kernels").matchAll(/^vmlinu[xz]-(\d.*)$/gm);
    // The kernels of Arch and Alpine have no version in their names, but the folders of their modules do.
    const withModules = look.text("modules").matchAll(/^(\d.*)$/gm);
    const newest = [...inBoot, ...withModules]
      .map(([, kernel = ""]) => kernel)
      .filter((kernel) => flavourOf(kernel) === flavourOf(running))
      .sort(byVersion)
      .at(-1);
    const kernel = newest !== undefined && byVersion(newest, running) > 0 ? `kernel ${newest}` : "";
    const names = [...new Set(look.text("reboot-required").split(/\s+/))].sort().join(", ");
    const rebootFor = names || kernel;
    const needsReboot = look.has("reboot-required") || kernel !== "";
    return { slots: [], needsReboot, ...(rebootFor !== "" && { rebootFor }) };
  },
};
