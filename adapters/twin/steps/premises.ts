/** What an installation needs of a host, beyond its status. */
import type { HostStatus } from "../../../core/operate/status/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import type { DrivenHost } from "./host.js";
import { MEASURE_OLD_UPLOADS } from "./uploads.js";

export interface Premises {
  /** Free bytes in the two folders that an image may be copied to; null if `df` doesn't say. */
  readonly freeInRun: number | null;
  /** Includes the uploads of earlier boots, which are removed before the next one. */
  readonly freeInVarTmp: number | null;
  /** Of the slot that would be written; null unless that is a block device. */
  readonly slotBytes: number | null;
  /** RAUC's name for the kind of host; "" if it has none. */
  readonly compatible: string;
  /** The files that flatcar-update demands beside a payload. */
  readonly extensions: readonly string[];
  /** Programs that the steps need, and that it lacks. */
  readonly missing: readonly string[];
  /** Present if a kubelet keeps pods on it. */
  readonly hasPods?: true;
  /** `kernel.panic`, the wait before a panic reboots: 0 is forever, and below 0 is none. Absent if it can't be read. */
  readonly panicSeconds?: number;
}

const COMMON = `for f in run var/tmp; do echo "$f=$(df -Pk "$R/$f" | awk 'END { print $4 }')"; done
printf old-uploads=; ${MEASURE_OLD_UPLOADS}
for f in "$R"/var/lib/kubelet/pods/* "$R"/var/lib/k0s/kubelet/pods/* "$R"/var/snap/microk8s/common/var/lib/kubelet/pods/*; do
  [ ! -d "$f" ] || { echo pods=yes; break; }
done
echo "panic=$(cat "$R/proc/sys/kernel/panic")"
command -v flock >/dev/null || echo missing=flock`;

const rauc = (
  slot: string,
) => `for f in "$R"/etc/rauc/system.conf "$R"/run/rauc/system.conf "$R"/usr/lib/rauc/system.conf; do [ ! -e "$f" ] || break; done
setting() { awk -v section="[$1]" -v key="$2" '/^\\[/ { here = $1 == section } here && sub("^" key " *= *", "")' "$f"; }
echo "compatible=$(setting system compatible)"
device=$R$(setting slot.${shellWord(slot)} device)`;

/** The rules are those of flatcar-update in flatcar/init 3298243. */
const flatcar = (slot: string) => `device=$R/dev/disk/by-partlabel/${shellWord(slot)}
oem=$(sed -n 's/^ID=//p' "$R/usr/share/oem/oem-release" | head -n 1)
[ -n "$oem" ] && { [ -e "$R/usr/share/flatcar/oems/$oem" ] || [ -e "$R/usr/share/oem/sysext/active-oem-$oem" ]; } && echo "extension=oem-$oem.gz"
own=$R/etc/flatcar/enabled-sysext.conf
for name in $(grep -ho '^[^#]*' "$own" "$R/usr/share/flatcar/enabled-sysext.conf" | grep -v ^-); do
  grep -qxF -e "-$name" "$own" || echo "extension=flatcar-$name.gz"
done`;

/** Changes nothing. Returns the reason if the host doesn't answer. @param slot - the one that would be written */
export async function readPremises(
  host: Pick<DrivenHost, "ask">,
  { system }: HostStatus,
  slot: string,
): Promise<Premises | string> {
  const own = system === "rauc" ? rauc(slot) : system === "flatcar" ? flatcar(slot) : "device=";
  const size = '[ ! -b "$device" ] || echo "slot=$(blockdev --getsize64 "$device")"';
  const output = await host.ask(`${COMMON}\n${own}\n${size}`);
  if (typeof output !== "string") return output.message;
  const all = (key: string) =>
    output
      .split("\n")
      .flatMap((line) => (line.startsWith(`${key}=`) ? line.slice(key.length + 1).trim() : []));
  const bytes = (key: string, unit: number) => {
    const [text = ""] = all(key);
    return /^\d+$/.test(text) ? Number(text) * unit : null;
  };
  const free = bytes("var/tmp", 1024);
  const [panic = ""] = all("panic");
  return {
    freeInRun: bytes("run", 1024),
    freeInVarTmp: free === null ? null : free + (bytes("old-uploads", 1024) ?? 0),
    slotBytes: bytes("slot", 1),
    compatible: all("compatible")[0] ?? "",
    extensions: [...new Set(all("extension"))],
    missing: all("missing"),
    ...(all("pods").length > 0 && { hasPods: true }),
    ...(/^-?\d+$/.test(panic) && { panicSeconds: Number(panic) }),
  };
}
