/** Puts a change of the boot state on the disk. GRUB reads no journal, so after a power cut it would see the old state. */
import { limitedScript } from "./limited.js";

const SYNC_ALL_MS = 20_000;

/** printf decodes the octal escapes of /proc/mounts. */
const SYNC_LOCAL = `sync -f "$R/"
while read -r device folder _ options _; do
  case $device:$options in /dev/*:rw*) folder=$R$(printf %b "$folder"); [ ! -d "$folder" ] || sync -f "$folder";; esac
done <"$R/proc/mounts"`;

/**
 * A script that sets `$code` and `$out`. It syncs everything, because only the update system knows where the boot state is.
 * That hangs on a dead network mount, so the second attempt takes only the file systems on block devices.
 */
export function syncScript(timeoutMs: number): string {
  return `${limitedScript("sync", Math.min(SYNC_ALL_MS, timeoutMs))}
[ $code = 0 ] || { ${limitedScript(SYNC_LOCAL, timeoutMs)}; }
[ $code = 0 ] || out="cannot sync the boot state: $out"`;
}
