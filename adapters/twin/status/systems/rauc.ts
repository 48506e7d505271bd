import type { SlotStatus } from "../../../../core/operate/status/index.js";
import { type Fields, fieldsOf, listOf, textOf } from "../../../../core/view/index.js";
import { type Look, withoutSecrets } from "../look.js";
import { type System, withoutSlots } from "./system.js";

/** RAUC 1.8 and later. */
export const rauc: System = {
  name: "rauc",
  test: 'have rauc && any "$R"/etc/rauc/system.conf "$R"/run/rauc/system.conf "$R"/usr/lib/rauc/system.conf',
  // The operation is read first, so that the slots are never those of an installation that is reported as over.
  script: `part rauc-service busctl get-property de.pengutronix.rauc / de.pengutronix.rauc.Installer Operation LastError
part rauc rauc status --detailed --output-format=json
journalctl -q -b -u rauc.service -o cat 2>/dev/null | part rauc-journal grep -iE '^Start|marked slot.* as good'`,
  read(look, release) {
    const [operation, error = ""] = [...look.text("rauc-service").matchAll(/^s "(.*)"$/gm)].map(
      ([, value = ""]) => value.replace(/\\(["'\\])/g, "$1"),
    );
    const isInstalling = operation === "installing";
    const service = { isInstalling, installError: isInstalling ? "" : withoutSecrets(error) };
    const status = look.json("rauc");
    // The service refuses other calls while it installs.
    if (status === null && isInstalling) return { slots: [], needsReboot: false, ...service };
    if (status === null) return { ...withoutSlots(look, "rauc"), ...service };
    const slots = slotsOf(status, release, look);
    const version = slots.find(({ isBooted }) => isBooted)?.version ?? null;
    const needsReboot = slots.some(({ isNext, isBooted }) => isNext && !isBooted);
    const journal = look.text("rauc-journal");
    const booted = slots.find(({ isBooted }) => isBooted)?.name ?? "";
    const isUnmarked = /^Start/.test(journal) && !journal.includes(`${booted} as good`);
    return {
      slots,
      needsReboot,
      ...service,
      ...(version !== null && { version }),
      ...(isUnmarked && { isUnmarked }),
    };
  },
};

/** A slot that RAUC did not write has no version, but the running one has that of os-release. */
function slotsOf(status: Fields, release: string, look: Look): SlotStatus[] {
  const primary = textOf(status, "boot_primary");
  const all = listOf(status, "slots")
    .flatMap((slot) => Object.entries(fieldsOf(slot)))
    .map(([name, slot]) => ({ name, slot: fieldsOf(slot) }));
  const bootable = all
    .filter(({ slot }) => textOf(slot, "bootname") !== "")
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const booted = bootable.find(({ slot }) => slot.state === "booted")?.slot ?? {};
  return bootable.map(({ name, slot }) => {
    const [isBooted, isNext] = [slot === booted, name === primary];
    const bundle = fieldsOf(fieldsOf(slot.slot_status).bundle);
    const version = textOf(bundle, "version") || (isBooted && release) || null;
    const isNew = isNext && !isBooted && installedAt(slot) > installedAt(booted);
    // GRUB reports a booted slot as bad until it is marked good.
    const isUnmarked = isBooted && primary === "";
    const states = { good: isNew ? "trying" : "good", bad: isUnmarked ? "trying" : "bad" } as const;
    const { boot_status: said } = slot;
    const state = said === "good" || said === "bad" ? states[said] : "unknown";
    const age = look.ago(Date.parse(installedAt(slot)) / 1_000) ?? Infinity;
    const isUntried = state === "bad" && !isBooted && age < look.uptime;
    const checksums = all
      .filter((each) => each.name === name || each.slot.parent === name)
      .map((each) => [textOf(each.slot, "class"), checksumOf(each.slot)] as const)
      .filter(([, checksum]) => checksum !== "");
    return {
      name,
      version,
      isBooted,
      isNext,
      state,
      ...(isUntried && { isUntried }),
      ...(checksums.length > 0 && { checksums: Object.fromEntries(checksums) }),
    };
  });
}

/** RAUC copies it from the bundle's manifest (install.c), so later writes to the slot don't change it. */
const checksumOf = (slot: Fields): string =>
  textOf(fieldsOf(fieldsOf(slot.slot_status).checksum), "sha256");

const installedAt = (slot: Fields): string =>
  textOf(fieldsOf(fieldsOf(slot.slot_status).installed), "timestamp");
