/** What a driver leaves on a host for the unit in `guard/`, whose script describes the file. */
import { SECOND } from "../../../core/kernel/index.js";
import type { Change, Step } from "../../../core/operate/rollout/index.js";
import { armedSlot, type HostStatus, type SlotStatus } from "../../../core/operate/status/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import type { Backend } from "./backends.js";

/**
 * Prints what tells the running slot from the other one: its name or deployment, or else its release and root device.
 * It needs no daemon, because the boot may hang before any runs.
 */
const WHICH_SLOT = `words() { tr ' ' '\\n' <"$R/proc/cmdline" | grep -E "^($1)="; }
deployment() { [ -e "$R/run/ostree-booted" ] && ostree admin status | sed -n 's/^\\* [^ ]* \\([0-9a-f]*\\)\\..*/\\1/p' | grep .; }
words 'rauc\\.slot|verity\\.usr|composefs' || deployment || { cat "$R/etc/os-release"; words 'root|roothash|mount\\.usr|usrhash'; }`;

/** The unit knows only the usual folder. Another one is named by a file at the top of its file system. */
const POINT = `if [ "$d" != "$R/var/lib/orrery" ]; then
  real=$(cd "$d" && pwd -P); top=$real
  until [ "$top" = "$R" ] || [ -z "$top" ] || grep -qsF " \${top#"$R"} " "$R/proc/mounts"; do top=\${top%/*}; done
  folder=$d d=$top/; put .orrery-state ".\${real#"$top"}"; d=$folder
fi`;

/**
 * cksum ends with the length of its input. With a wrong sum, the unit would not recognize the old slot after a fallback, and a
 * `back` that toggles would boot the release again.
 */
const HAS_VERSION = `case $slot in *' 0') end failed "cannot arm the guard unit, because the version command printed nothing";; esac`;

/** The slot that the next boot starts once a step is over. A new deployment has no name yet, so its version stands in. */
function armedBy(step: Step, status: HostStatus): SlotStatus | undefined {
  if (step.kind !== "install") return armedSlot(status);
  const { slot, version } = step;
  return { name: slot || version, version, state: "trying", isBooted: false, isNext: true };
}

/** The status that a host will have once it has booted `next`. */
function afterReboot(status: HostStatus, next: SlotStatus): HostStatus {
  const others = status.slots
    .filter(({ name }) => name !== next.name)
    .map((slot) => ({ ...slot, isBooted: false, isNext: false }));
  const slots = [{ ...next, isBooted: true }, ...others];
  return { ...status, slots, version: next.version ?? status.version, needsReboot: false };
}

/**
 * The part of a change's script that arms or disarms the guard. That precedes the installation, because anybody may reboot a
 * host whose slot is armed. It uses `put` of scripts.ts.
 *
 * @param commandOf - gives the commands of a step on a host with this status
 */
export function guardScript(
  { step, bootId }: Change,
  { status, backend }: { readonly status: HostStatus; readonly backend: Backend | undefined },
  commandOf: (step: Step, status: HostStatus) => string,
): string {
  if (step.kind !== "install" && step.kind !== "reboot") return "";
  const next = armedBy(step, status);
  if (step.guard === undefined || next === undefined) return 'rm -f "$d/guard" "$d/guard.failed"';
  const whichSlot = backend?.whichSlot ?? WHICH_SLOT;
  const settings = Object.entries({
    left_boot: bootId,
    within: String(Math.ceil(step.guard.within / SECOND)),
    go_back: commandOf({ kind: "go-back", slot: step.guard.slot }, afterReboot(status, next)),
    which_slot: whichSlot,
  }).map(([name, value]) => `${name}=${shellWord(value)}\n`);
  // Older units count their attempts in guard.failed.
  return `rm -f "$d/guard.failed"
${POINT}
slot=$(R=$R sh -c ${shellWord(whichSlot)} 2>/dev/null </dev/null | cksum) || ! command -v cksum >/dev/null ||
  end failed "cannot arm the guard unit, because cksum failed"
${backend?.whichSlot === undefined ? "" : HAS_VERSION}
put guard ${shellWord(settings.join(""))}"old_slot='$slot'"`;
}
