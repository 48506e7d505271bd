import type { SlotStatus } from "../../../core/status/index.js";
import { fieldsOf, isFields, listOf, textOf } from "../../../core/view/index.js";
import type { Look } from "../look.js";
import { type System, type SystemStatus, withoutSlots } from "./system.js";

/** Fedora CoreOS and its relatives. They mark no boot as good, so only a staged deployment is `trying`. */
export const rpmOstree: System = {
  name: "rpm-ostree",
  test: 'have rpm-ostree && any "$R"/run/ostree-booted && ! { have bootc && ! any "$R"/usr/lib/zincati; }',
  script: "part rpm-ostree rpm-ostree status --json",
  read(look) {
    const status = look.json("rpm-ostree") ?? {};
    const deployments = listOf(status, "deployments").filter(isFields);
    // They are in boot order, but a reboot discards a deployment that is locked.
    const next = deployments.find((deployment) => deployment["finalization-locked"] !== true);
    const slots = deployments.map(
      (deployment): SlotStatus => ({
        name: textOf(deployment, "checksum"),
        version: textOf(deployment, "version") || null,
        isBooted: deployment.booted === true,
        isNext: deployment === next,
        state: deployment.staged === true ? "trying" : "good",
      }),
    );
    return { ...withSlots(look, "rpm-ostree", slots), isInstalling: status.transaction != null };
  },
};

/** Hosts that boot container images. */
export const bootc: System = {
  name: "bootc",
  test: 'have bootc && any "$R"/run/ostree-booted "$R"/run/composefs',
  script: "part bootc bootc status --json --format-version=1",
  read(look) {
    const status = fieldsOf(look.json("bootc")?.status);
    const isArmed = isFields(status.staged) && status.staged.downloadOnly !== true;
    const next = isArmed ? "staged" : status.rollbackQueued === true ? "rollback" : "booted";
    const slots = ["staged", "booted", "rollback"].flatMap((place): SlotStatus[] => {
      const entry = status[place];
      if (!isFields(entry)) return [];
      const image = fieldsOf(entry.image);
      const name = textOf(image, "imageDigest") || textOf(fieldsOf(entry.ostree), "checksum");
      const version = textOf(image, "version") || null;
      const state = place === "staged" ? "trying" : "good";
      return [{ name, version, isBooted: place === "booted", isNext: place === next, state }];
    });
    return withSlots(look, "bootc", slots);
  },
};

function withSlots(look: Look, part: string, slots: readonly SlotStatus[]): SystemStatus {
  const booted = slots.find(({ isBooted }) => isBooted);
  if (booted === undefined) return withoutSlots(look, part);
  const needsReboot = !booted.isNext || slots.some(({ state }) => state === "trying");
  return { slots, needsReboot, ...(booted.version !== null && { version: booted.version }) };
}
