/** What a driver leaves on a host for the unit in `guard/`, whose script describes the file. */
import { SECOND } from "../../core/kernel/index.js";
import type { Change, Step } from "../../core/rollout/index.js";
import { armedSlot, type HostStatus } from "../../core/status/index.js";
import { shellWord } from "../ssh/index.js";
import type { Backend } from "./backends.js";

/**
 * Prints what tells the running slot from the other one: its name or deployment, or else its release and root device.
 * It needs no daemon, because the boot may hang before any runs.
 */
const WHICH_SLOT = `words() { tr ' ' '\\n' <"$R/proc/cmdline" | grep -E "^($1)="; }
deployment() { [ -e "$R/run/ostree-booted" ] && ostree admin status | sed -n 's/^\\* [^ ]* \\([0-9a-f]*\\)\\..*/\\1/p' | grep .; }
words 'rauc\\.slot|verity\\.usr' || deployment || { cat "$R/etc/os-release"; words 'root|roothash|mount\\.usr|usrhash'; }`;

/** The unit knows only the usual folder. Another one is named by a file at the top of its file system. */
const POINT = `if [ "$d" != "$R/var/lib/orrery" ]; then
  real=$(cd "$d" && pwd -P); top=$real
  until [ "$top" = "$R" ] || [ -z "$top" ] || grep -qsF " \${top#"$R"} " "$R/proc/mounts"; do top=\${top%/*}; done
  folder=$d d=$top/; put .orrery-state ".\${real#"$top"}"; d=$folder
fi`;

/** The status that a host will have once it has booted its armed slot. */
function afterReboot(status: HostStatus): HostStatus {
  const next = armedSlot(status);
  const slots = status.slots.map((slot) => ({ ...slot, isBooted: slot === next }));
  return { ...status, slots, version: next?.version ?? status.version, needsReboot: false };
}

/**
 * The part of a change's script that arms the guard before a reboot, or disarms it. It uses `put` of scripts.ts.
 *
 * @param commandOf - gives the commands of a step on a host with this status
 */
export function guardScript(
  { step, bootId }: Change,
  { status, backend }: { readonly status: HostStatus; readonly backend: Backend | undefined },
  commandOf: (step: Step, status: HostStatus) => string,
): string {
  if (step.kind !== "reboot") return "";
  const disarm = 'rm -f "$d/guard" "$d/guard.failed"';
  if (step.guard === undefined || armedSlot(status) === undefined) return disarm;
  const whichSlot = backend?.whichSlot ?? WHICH_SLOT;
  const settings = Object.entries({
    left_boot: bootId,
    within: String(Math.ceil(step.guard.within / SECOND)),
    go_back: commandOf({ kind: "go-back", slot: step.guard.slot }, afterReboot(status)),
    which_slot: whichSlot,
  }).map(([name, value]) => `${name}=${shellWord(value)}\n`);
  return `${disarm}
${POINT}
slot=$(R=$R sh -c ${shellWord(whichSlot)} 2>/dev/null </dev/null | cksum)
put guard ${shellWord(settings.join(""))}"old_slot='$slot'"`;
}
