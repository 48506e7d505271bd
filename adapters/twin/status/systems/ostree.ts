import type { SlotStatus } from "../../../../core/operate/status/index.js";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "../../../../core/view/index.js";
import type { Look } from "../look.js";
import { type System, type SystemStatus, withoutSlots } from "./system.js";

const BOOTC_STATUS = "bootc status --json --format-version=1";

/** Deployments of one commit, as after a change of kernel arguments, differ in their serial number. */
const numbered = (name: string, serial: unknown): string =>
  typeof serial === "number" && serial > 0 ? `${name}.${serial}` : name;

/**
 * Fedora CoreOS and its relatives. They mark no boot as good, so only a staged deployment is `trying`. A host that also has bootc
 * is one of them if it has Zincati, or a deployment that bootc can't handle: one with layered packages, or without an image.
 */
export const rpmOstree: System = {
  name: "rpm-ostree",
  test: `have rpm-ostree && any "$R"/run/ostree-booted && { ! have bootc || any "$R"/usr/lib/zincati ||
  $limit ${BOOTC_STATUS} 2>/dev/null | grep -qE '"(incompatible": *true|image": *null)'; }`,
  script: "part rpm-ostree rpm-ostree status --json",
  read(look) {
    const status = look.json("rpm-ostree") ?? {};
    const deployments = listOf(status, "deployments").filter(isFields);
    // They are in boot order, but a reboot discards a deployment that is locked.
    const next = deployments.find((deployment) => deployment["finalization-locked"] !== true);
    const slots = deployments.map((deployment): SlotStatus => {
      const commit = numbered(textOf(deployment, "checksum"), deployment.serial);
      const reference = textOf(deployment, "container-image-reference");
      const digest = textOf(deployment, "container-image-reference-digest");
      return {
        name: commit,
        version: textOf(deployment, "version") || null,
        isBooted: deployment.booted === true,
        isNext: deployment === next,
        state: deployment.staged === true ? "trying" : "good",
        ...(reference !== "" && { image: { reference, digest, commit } }),
      };
    });
    return { ...withSlots(look, "rpm-ostree", slots), isInstalling: status.transaction != null };
  },
};

/** Hosts that boot container images. */
export const bootc: System = {
  name: "bootc",
  // The files still tell if bootc cannot be asked, so that such a host is unread, and not one with packages.
  test: `have bootc && { any "$R"/run/ostree-booted "$R"/run/composefs "$R"/run/composefs-booted ||
  $limit ${BOOTC_STATUS} 2>/dev/null | tr -d ' \\n' | grep -q '"booted":{'; }`,
  script: `part bootc ${BOOTC_STATUS}`,
  read(look) {
    const status = fieldsOf(look.json("bootc")?.status);
    const isArmed = isFields(status.staged) && status.staged.downloadOnly !== true;
    const next = isArmed ? "staged" : status.rollbackQueued === true ? "rollback" : "booted";
    const slots = ["staged", "booted", "rollback"].flatMap((place): SlotStatus[] => {
      const entry = status[place];
      if (!isFields(entry)) return [];
      const [image, ostree] = [fieldsOf(entry.image), fieldsOf(entry.ostree)];
      const digest = textOf(image, "imageDigest");
      const commit = numbered(textOf(ostree, "checksum"), ostree.deploySerial);
      const reference = referenceOf(fieldsOf(image.image));
      return [
        {
          name: digest === "" ? commit : numbered(digest, ostree.deploySerial),
          version: textOf(image, "version") || null,
          isBooted: place === "booted",
          isNext: place === next,
          state: place === "staged" ? "trying" : "good",
          ...(digest !== "" && { image: { reference, digest, commit } }),
        },
      ];
    });
    return withSlots(look, "bootc", slots);
  },
};

/** Writes bootc's `ImageReference` as ostree does. */
function referenceOf(image: Fields): string {
  const remote = textOf(fieldsOf(image.signature), "ostreeRemote");
  const unsigned = remote === "" ? "ostree-unverified-image" : `ostree-remote-image:${remote}`;
  const trust = image.signature === "containerPolicy" ? "ostree-image-signed" : unsigned;
  const transport = textOf(image, "transport");
  return `${trust}:${transport === "registry" ? "docker://" : `${transport}:`}${textOf(image, "image")}`;
}

function withSlots(look: Look, part: string, slots: readonly SlotStatus[]): SystemStatus {
  const booted = slots.find(({ isBooted }) => isBooted);
  if (booted === undefined) return withoutSlots(look, part);
  const needsReboot = !booted.isNext;
  return { slots, needsReboot, ...(booted.version !== null && { version: booted.version }) };
}
