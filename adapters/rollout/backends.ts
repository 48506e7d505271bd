import {
  armedSlot,
  bootedSlot,
  type HostStatus,
  type UpdateSystem,
} from "../../core/status/index.js";
import { shellWord } from "../ssh/index.js";

/** A local file, which is copied to each host, or a URL or reference that the host fetches itself. */
export type Image =
  | {
      readonly kind: "file";
      readonly path: string;
      readonly sha256: string;
      readonly bytes: number;
    }
  | { readonly kind: "reference"; readonly reference: string };

/**
 * The commands of an update system, for `sh -e` as root. Each names its target, and can be repeated. `status` is of the
 * boot in which they run, and `$R` is the root folder.
 */
interface Backend {
  /** What the commands were tested against. */
  readonly tested: "real hosts" | "its documented interface";
  /** What `--image` may be; null stands for none. */
  readonly images: readonly (Image["kind"] | null)[];
  /** `$image` is the file on the host, the reference, or "". */
  install(version: string, slot: string): string;
  markGood(slot: string): string;
  goBack(slot: string, status: HostStatus): string;
}

const isBooted = (slot: string, status: HostStatus) => bootedSlot(status)?.name === slot;

/** The slot that is given up on the way to `slot`, in a list. A slot that is neither booted nor armed is left alone. */
function givenUp(slot: string, status: HostStatus): string[] {
  const other = isBooted(slot, status) ? armedSlot(status) : bootedSlot(status);
  return other === undefined ? [] : [other.name];
}

const rauc: Backend = {
  tested: "real hosts",
  images: ["file", "reference"],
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

/** Works through update_engine. Its `-reset_status` doesn't touch the partition table. */
const flatcar: Backend = {
  tested: "its documented interface",
  images: [null, "file"],
  install: (version) =>
    `update_engine_client -reset_status; flatcar-update --to-version ${shellWord(version)} \${image:+--to-payload "$image"}`,
  markGood: (slot) => `cgpt add -S1 -T0 ${partition(slot)}; cgpt prioritize ${partition(slot)}`,
  goBack: (slot, status) =>
    [
      flatcar.markGood(slot),
      ...givenUp(slot, status).map((other) => `cgpt add -P0 -S0 -T0 ${partition(other)}`),
      // The release may have broken update_engine.
      'update_engine_client -reset_status || true; rm -f "$R"/run/reboot-required',
    ].join("; "),
};

/** `rollback` toggles, so it runs only if the host says at that moment that the target is not the first deployment. */
const rpmOstree: Backend = {
  tested: "its documented interface",
  images: [null, "reference"],
  install: (version) =>
    `if [ -n "$image" ]; then rpm-ostree rebase --bypass-driver "$image"; else rpm-ostree deploy --bypass-driver ${shellWord(version)}; fi`,
  markGood: () => "true",
  goBack(slot, status) {
    const command = isBooted(slot, status) ? "cleanup -p" : "rollback";
    return `first=$(rpm-ostree status --jsonpath '$.deployments[0].checksum')
case $first in *${shellWord(slot)}*) ;; *) rpm-ostree ${command};; esac`;
  },
};

/** `rollback` toggles here too. bootc has no command that only discards what is staged. */
const bootc: Backend = {
  tested: "its documented interface",
  images: ["reference"],
  // `switch` does nothing if the host follows that tag already.
  install: () => 'bootc switch "$image"; bootc upgrade',
  markGood: () => "true",
  goBack: (slot, status) => `state=$(bootc status --json --format-version=1)
state=$(printf %s "$state" | tr -d ' \\n')
case $state in *'"staged":{'*) ostree admin undeploy 0;; esac
case $state in *'"rollbackQueued":${isBooted(slot, status)}'*) bootc rollback;; esac`,
};

/** The systems into which a release can be installed. Other hosts are only rebooted. */
export const BACKENDS: Readonly<Partial<Record<UpdateSystem, Backend>>> = {
  rauc,
  flatcar,
  "rpm-ostree": rpmOstree,
  bootc,
};
