import type { Look } from "../look.js";
import type { SystemStatus } from "./system.js";

/**
 * NixOS switches to a new generation while it runs, so it counts as a host without slots. As in its own `system.autoUpgrade`,
 * another kernel, initrd or set of modules needs a reboot. The profile is what the next boot starts.
 */
export const NIXOS_SCRIPT = `if any "$R"/run/booted-system; then
  n=$R/nix/var/nix/profiles/system; any "$n" || n=$R/run/current-system
  for f in kernel initrd kernel-modules; do
    [ "$(readlink "$R/run/booted-system/$f")" = "$(readlink "$n/$f")" ] || echo $f
  done | part nixos cat
  [ "$n" -ef "$R/run/current-system" ] && part nixos-active true
fi`;

/** Reads the output of `NIXOS_SCRIPT`. */
export function readNixos(look: Look): SystemStatus {
  const rebootFor = look.text("nixos").replaceAll("\n", ", ");
  if (rebootFor !== "") return { slots: [], needsReboot: true, rebootFor };
  if (!look.has("nixos-active")) {
    // After `nixos-rebuild boot` a reboot is due, but after `nixos-rebuild test` a reboot would undo the change.
    const reason = "the running generation is not that of the system's profile";
    look.doubt("updates", reason);
  }
  return { slots: [], needsReboot: false };
}
