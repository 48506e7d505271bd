import { armedSlot, type SlotStatus } from "../../../../core/operate/status/index.js";
import { isNewer } from "../../../../core/rules/policy/index.js";
import { type Fields, fieldsOf, listOf, textOf } from "../../../../core/view/index.js";
import { type Look, quotableMessage } from "../look.js";
import { type System, withoutSlots } from "./system.js";

/** RAUC 1.8 and later. */
export const rauc: System = {
  name: "rauc",
  test: 'have rauc && any "$R"/etc/rauc/system.conf "$R"/run/rauc/system.conf "$R"/usr/lib/rauc/system.conf',
  // The operation is read first, so that the slots are never those of an installation that is reported as over.
  script: `part rauc-service busctl get-property de.pengutronix.rauc / de.pengutronix.rauc.Installer Operation LastError
part rauc rauc status --detailed --output-format=json
journalctl -q -b -u rauc.service -o cat 2>/dev/null | part rauc-journal grep -iE '^Start|marked slot.* as (good|bad)'`,
  read(look, release) {
    const [operation, error = ""] = [...look.text("rauc-service").matchAll(/^s "(.*)"$/gm)].map(
      ([, value = ""]) => value.replace(/\\(["'\\])/g, "$1"),
    );
    const isInstalling = operation === "installing";
    const service = { isInstalling, installError: isInstalling ? "" : quotableMessage(error) };
    const status = look.json("rauc");
    // The service refuses other calls while it installs.
    if (status === null && isInstalling) return { slots: [], needsReboot: false, ...service };
    if (status === null) return { ...withoutSlots(look, "rauc"), ...service };
    const slots = slotsOf(status, release, look);
    const version = slots.find(({ isBooted }) => isBooted)?.version ?? null;
    const needsReboot = armedSlot({ slots }) !== undefined;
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
  const next = bootable.find(({ name, slot }) => name === primary && slot !== booted)?.slot;
  const isArmed = next !== undefined && wasActivatedLast(next, booted, release, look);
  return bootable.map(({ name, slot }) => {
    const [isBooted, isNext] = [slot === booted, name === primary];
    const version = versionOf(slot) || (isBooted && release) || null;
    const isChosen = slot === next && (isArmed || booted.boot_status !== "bad");
    const isNew = isChosen && installedAt(slot) > installedAt(booted);
    // GRUB reports a booted slot as bad until it is marked good.
    const isUnmarked = isBooted && !isArmed && !wasMarkedBad(name, look);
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

/**
 * RAUC doesn't report the boot order, but an armed slot was activated after the booted one, and during this boot. If only one
 * of the two holds, a clock was wrong. Then only a newer release counts as armed, so that doubt causes no downgrade.
 */
function wasActivatedLast(slot: Fields, booted: Fields, release: string, look: Look): boolean {
  const isLater = activatedAt(slot) > activatedAt(booted);
  const at = Date.parse(activatedAt(slot)) / 1_000;
  // `ago` gives 0 for the future, and also for the present second.
  const isFuture = look.ago(at - CLOCK_SLACK_SECONDS) === 0;
  const isInThisBoot = !isFuture && (look.ago(at) ?? Infinity) <= look.uptime;
  if (isLater === isInThisBoot) return isLater;
  return versionOf(slot) !== "" && isNewer(versionOf(slot), versionOf(booted) || release);
}

/** A look reads the host's clock and its slots at different moments. */
const CLOCK_SLACK_SECONDS = 30;

function wasMarkedBad(name: string, look: Look): boolean {
  const journal = look.text("rauc-journal");
  return journal.lastIndexOf(`${name} as bad`) > journal.lastIndexOf(`${name} as good`);
}

const versionOf = (slot: Fields): string =>
  textOf(fieldsOf(fieldsOf(slot.slot_status).bundle), "version");

const activatedAt = (slot: Fields): string =>
  textOf(fieldsOf(fieldsOf(slot.slot_status).activated), "timestamp") || installedAt(slot);

/** RAUC copies it from the bundle's manifest (install.c), so later writes to the slot don't change it. */
const checksumOf = (slot: Fields): string =>
  textOf(fieldsOf(fieldsOf(slot.slot_status).checksum), "sha256");

const installedAt = (slot: Fields): string =>
  textOf(fieldsOf(fieldsOf(slot.slot_status).installed), "timestamp");
