/**
 * On a host that boots container images, a release is a digest. Its version is only a label, which every image inherits from
 * its base (`version_for_config` in bootc 534c76ea). The controller compares versions, so here they get their digest.
 */
import { lastUpdateIn, type Note } from "../../../core/operate/rollout/index.js";
import {
  bootedSlot,
  type HostStatus,
  type SlotStatus,
} from "../../../core/operate/status/index.js";
import type { Pin } from "./image.js";

/** `sha256:` and 12 digits, as podman shows them. */
const SHORT_DIGEST = 19;

export const versionWith = (label: string, digest: string): string =>
  `${label}@${digest.slice(0, SHORT_DIGEST)}`;

/** A version without its digest. */
export const labelOf = (version: string): string => version.replace(/@sha256:\w+$/, "");

/** The start of a reference of ostree, up to the name of an image in a registry. */
export const TRANSPORT =
  /^(?:ostree-(?:image-signed|unverified-image|remote-image:[^:]+):(?:docker:\/\/|registry:)|ostree-(?:unverified-registry|remote-registry:[^:]+):)/;

/** The transport with which a host fetches an image. Unless `--image` names one, the host checks signatures as it did before. */
export function transportOf(pin: Pin | undefined, status: HostStatus): string {
  const own = TRANSPORT.exec(bootedSlot(status)?.image?.reference ?? "")?.[0];
  return pin?.transport || own || "";
}

/** The digest that a deployment was pinned to, which may be that of an index, and that of its own manifest. */
const digestsOf = ({ image }: SlotStatus): string[] =>
  image === undefined ? [] : [...(/sha256:\w+$/.exec(image.reference) ?? []), image.digest];

/** Adds digests to the versions of a host: to all if there is a `pin`, and otherwise to the one that its note names. */
export function withDigests(status: HostStatus, note: Note | null, pin?: Pin): HostStatus {
  const release = lastUpdateIn(note)?.version ?? "";
  const versionOf = (slot: SlotStatus): string | null => {
    const digests = digestsOf(slot);
    const label = slot.version ?? (slot.isBooted ? status.version : "");
    const [own] = digests;
    if (own === undefined) return slot.version;
    if (digests.some((digest) => digest === pin?.digest || pin?.manifests.includes(digest)))
      return pin?.version ?? null;
    const noted = digests.map((digest) => versionWith(labelOf(release), digest));
    if (noted.includes(release)) return release;
    return pin === undefined ? slot.version : versionWith(label, own);
  };
  const slots = status.slots.map((slot) => ({ ...slot, version: versionOf(slot) }));
  const booted = slots.find(({ isBooted, image }) => isBooted && image !== undefined);
  return { ...status, slots, version: booted?.version ?? status.version };
}

/**
 * Puts a note into the terms of a status with digests. Notes of earlier versions of Orrery have no digests and no serial
 * numbers. And an update may turn a host of rpm-ostree, which names deployments by commit, into one of bootc, or the reverse.
 */
export function inTermsOf(status: HostStatus, note: Note, pin?: Pin): Note {
  if (status.system !== "rpm-ostree" && status.system !== "bootc") return note;
  const namesOf = ({ name, image }: SlotStatus) => [name, image?.commit, image?.digest];
  const named = status.slots.filter((slot) =>
    namesOf(slot).some((name) => name === note.from || name?.startsWith(`${note.from}.`)),
  );
  const isBeforeReboot = note.bootId === status.bootId && /^(prepared|install)/.test(note.phase);
  const kept =
    named.find(({ isBooted }) => isBooted && isBeforeReboot) ??
    named.find(({ name }) => name === note.from) ??
    named[0];
  const from = note.from === "" ? "" : (kept?.name ?? note.from);
  if (pin === undefined) return { ...note, from };
  const pinned = (version: string) => (version === labelOf(pin.version) ? pin.version : version);
  const installed = status.slots.find(
    (slot) => slot.name !== from && labelOf(slot.version ?? "") === note.version,
  );
  const earlier = note.earlier?.map((failed) => ({ ...failed, version: pinned(failed.version) }));
  const version = installed?.version ?? pinned(note.version);
  return { ...note, from, version, ...(earlier && { earlier }) };
}
