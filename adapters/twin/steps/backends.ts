import { basename } from "node:path";
import type { Note } from "../../../core/operate/rollout/index.js";
import {
  armedSlot,
  bootedSlot,
  type HostStatus,
  type UpdateSystem,
} from "../../../core/operate/status/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import { transportOf } from "./digests.js";
import { type Image, pinOf } from "./image.js";
import { EXTENSIONS } from "./uploads.js";

/**
 * The commands of an update system, for `sh -e` as root. Each names its target, and can be repeated. `status` is of the
 * boot in which they run, `$R` is the root folder, and `$d` the state folder.
 */
export interface Backend {
  /** What the commands were tested against, unless that is real hosts. */
  readonly tested?: string;
  /** What `--image` may be; null stands for none. */
  images(status: HostStatus): readonly (Image["kind"] | null)[];
  /** `$image` is the file on the host, the reference, or "". */
  install(version: string, slot: string, status: HostStatus, image: Image | null): string;
  markGood(slot: string, note: Note | null): string;
  goBack(slot: string, status: HostStatus): string;
  /** Prints what tells one slot from the other, if the kernel's command line, ostree and os-release may not. */
  readonly whichSlot?: string | undefined;
}

const STAND_INS = "stand-ins that follow its source";

const isBooted = (slot: string, status: HostStatus) => bootedSlot(status)?.name === slot;

/** The slot that is given up on the way to `slot`, in a list. A slot that is neither booted nor armed is left alone. */
export function givenUp(slot: string, status: HostStatus): string[] {
  const other = isBooted(slot, status) ? armedSlot(status) : bootedSlot(status);
  return other === undefined ? [] : [other.name];
}

const rauc: Backend = {
  images: () => ["file", "reference"],
  // With activate-installed=false, installing doesn't arm.
  install: (_, slot) => `rauc install "$image"; rauc status mark-active ${shellWord(slot)}`,
  markGood: (slot) => `rauc status mark-good ${shellWord(slot)}`,
  goBack: (slot, status) =>
    [
      `rauc status mark-active ${shellWord(slot)}`,
      `rauc status mark-good ${shellWord(slot)}`,
      ...givenUp(slot, status).map((other) => `rauc status mark-bad ${shellWord(other)}`),
    ].join("; "),
};

const partition = (label: string) =>
  `"$(readlink -f "$R"/dev/disk/by-partlabel/${shellWord(label)})"`;

/**
 * GRUB can't always write the second partition table (coreos/update_engine#134), and `cgpt add` then refuses.
 * A failed repair must not block the way back, so `add` decides whether the table is usable.
 */
const prioritize = (slot: string) =>
  `cgpt repair ${partition(slot)} || true; cgpt add -S1 -T0 ${partition(slot)}; cgpt prioritize ${partition(slot)}`;

/**
 * Makes update_engine idle. `-reset_status` fails if the engine is stopped or busy, and doesn't touch the partition table
 * (`ResetStatus` in update_attempter.cc). An engine that starts reads the first file.
 */
const RESET_ENGINE = `rm -f "$R"/run/update_engine_autoupdate_completed "$R"/run/reboot-required
if systemctl -q is-active update-engine.service; then update_engine_client -reset_status || systemctl restart update-engine.service; fi`;

/**
 * flatcar-update unmasks the engine, and leaves its own SERVER in update.conf if a download fails. Both are undone, because an
 * engine that asks for updates would overwrite the kept slot. The test for a free port is the script's own.
 */
const BEFORE_FLATCAR_UPDATE = `conf=$R/etc/flatcar/update.conf
server=$(grep -s ^SERVER= "$conf" || true); unit=$(systemctl is-enabled update-engine.service || true)
restore() {
  [ ! -e "$conf" ] || { sed -i /^SERVER=/d "$conf"; [ -z "$server" ] || printf '%s\\n' "$server" >>"$conf"; }
  [ "$unit" != masked ] || systemctl -q mask update-engine.service
  rm -rf ${EXTENSIONS}
}
trap restore EXIT
port=9090; while ss -tan | grep -qE "LISTEN.*:($port|$((port + 1)))"; do port=$((port + 2)); done`;

const flatcar: Backend = {
  tested: STAND_INS,
  images: () => [null, "file"],
  install(version, _slot, _status, image) {
    const extensions = (image?.kind === "file" ? (image.extensions ?? []) : []).map(
      ({ path }) => ` --extension ${EXTENSIONS}/${shellWord(basename(path))}`,
    );
    return `${BEFORE_FLATCAR_UPDATE}
${RESET_ENGINE}
flatcar-update --to-version ${shellWord(version)} --listen-port-1 $port --listen-port-2 $((port + 1)) \${image:+--to-payload "$image"}${extensions.join("")}`;
  },
  markGood: prioritize,
  // 45 s after its start, the engine would put the booted slot first again (main.cc). The release may have broken it.
  goBack: (slot, status) =>
    [
      isBooted(slot, status)
        ? `{ ${RESET_ENGINE}; } || true`
        : "systemctl stop update-engine.service || true",
      prioritize(slot),
      ...givenUp(slot, status).map((other) => `cgpt add -P0 -S0 -T0 ${partition(other)}`),
    ].join("; "),
};

/** The sources are rpmostreed-transaction-types.cxx of rpm-ostree d5ef5f0c. */
const rpmOstree: Backend = {
  tested: STAND_INS,
  // With a container as its origin, `deploy` takes a version for a digest.
  images: (status) => (bootedSlot(status)?.image ? ["reference"] : [null, "reference"]),
  install(version, _slot, status, image) {
    if (image === null) return `rpm-ostree deploy --bypass-driver ${shellWord(version)}`;
    const pin = pinOf(image);
    // A rebase to the origin of the pending deployment is refused: "Old and new refs are equal".
    const [first] = status.slots;
    const discard = first?.isBooted === false && first.version === version;
    const target =
      pin === undefined
        ? '"$image"'
        : shellWord(`${transportOf(pin, status)}${pin.repository}@${pin.digest}`);
    return `${discard ? "rpm-ostree cleanup -p; " : ""}rpm-ostree rebase --bypass-driver ${target}`;
  },
  markGood: () => "true",
  // `rollback` toggles, so it runs only if the host says at that moment that the target is not first. It refuses while a
  // deployment is staged, and returns to the booted one only if no other is behind that.
  goBack(slot, status) {
    const id = shellWord(`-${slot.includes(".") ? slot : `${slot}.0`}"`);
    const command = isBooted(slot, status) && status.slots.length > 2 ? "cleanup -p" : "rollback";
    return `first() { rpm-ostree status --jsonpath "\\$.deployments[0].$1"; }
is_first() { first=$(first id) || exit; case $first in *${id}*) ;; *) false;; esac; }
is_first || case $(first staged) in *true*) rpm-ostree cleanup -p;; esac
is_first || rpm-ostree ${command}`;
  },
};

/** The sources are cli.rs and deploy.rs of bootc 534c76ea. */
const bootc: Backend = {
  tested: STAND_INS,
  images: () => ["reference"],
  install(_version, _slot, status, image) {
    const pin = pinOf(image);
    const target = pin === undefined ? '"$image"' : shellWord(`${pin.repository}@${pin.digest}`);
    // Without the flag, `switch` would end the check of signatures.
    const isSigned = transportOf(pin, status).startsWith("ostree-image-signed:");
    // `switch` does nothing if that image is staged already, even if only as a download. `upgrade` arms it.
    return `bootc switch ${isSigned ? "--enforce-container-sigpolicy " : ""}${target}; bootc upgrade`;
  },
  markGood: () => "true",
  // `rollback` toggles here too. bootc has no command that only discards what is staged. With composefs there is no ostree either,
  // but `rollback` discards it too (bootc_composefs/rollback.rs of bootc 023c658a).
  goBack: (
    slot,
    status,
  ) => `state() { state=$(bootc status --json --format-version=1); state=$(printf %s "$state" | tr -d ' \\n'); }
state; case $state in *'"staged":{'*)
  case $state in *'"composefs":{'*) bootc rollback;; *) ostree admin undeploy 0;; esac; state;; esac
case $state in *'"rollbackQueued":${isBooted(slot, status)}'*) bootc rollback;; esac`,
};

/** The systems into which a release can be installed without commands in the policy. */
export const BACKENDS: Readonly<Partial<Record<UpdateSystem, Backend>>> = {
  rauc,
  flatcar,
  "rpm-ostree": rpmOstree,
  bootc,
};
