import { CORE_PACKAGES_SCRIPT, updatedCorePackagesIn } from "./core-packages.js";
import { KERNEL_SCRIPT, newerKernelIn } from "./kernels.js";
import { NIXOS_SCRIPT, readNixos } from "./nixos.js";
import { OLD_CODE_SCRIPT, oldCodeIn } from "./old-code.js";
import type { System } from "./system.js";

/** Hosts without slots. `reboot-required` is only a convention, so the kernels, the packages and the code in memory are read too. */
export const packages: System = {
  name: "packages",
  test: 'have dpkg || have rpm || have apk || have pacman || any "$R"/run/booted-system',
  script: `${KERNEL_SCRIPT}
${CORE_PACKAGES_SCRIPT}
${NIXOS_SCRIPT}
${OLD_CODE_SCRIPT}
have apt-config && part apt apt-config shell on APT::Periodic::Unattended-Upgrade reboots Unattended-Upgrade::Automatic-Reboot/b`,
  read(look) {
    if (look.has("nixos")) return readNixos(look);
    const kernel = newerKernelIn(look);
    const named = [...look.text("reboot-required").split(/\s+/), ...updatedCorePackagesIn(look)];
    const names = [...new Set(named.filter((name) => name !== ""))].sort().join(", ");
    const asksForReboot = look.has("reboot-required");
    const rebootFor =
      names || (kernel && `kernel ${kernel}`) || (asksForReboot ? undefined : oldCodeIn(look));
    const needsReboot = asksForReboot || rebootFor !== undefined;
    return { slots: [], needsReboot, ...(rebootFor !== undefined && { rebootFor }) };
  },
};
