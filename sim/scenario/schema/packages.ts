import * as z from "zod";
import type { BootSetup, PackageUpdates } from "../../../core/host/index.js";
import { isUtc, parseCalendar } from "../../../core/models/systemd/index.js";
import type { Names } from "../resolve/names.js";
import type { HostSpec } from "../spec/host.js";
import type { Path } from "../yaml/document.js";
import { duration, hosts, keys, oneOrMore, text, unitGlob, unitName } from "./fields.js";
import * as json from "./json-fields.js";

function isCalendar(written: string): boolean {
  const calendar = written.includes("\n") ? null : parseCalendar(written);
  return calendar !== null && isUtc(calendar);
}

/** The keys of a host group for updates without a reboot. The defaults are those of apt-daily-upgrade.timer. */
export const packageKeys = {
  package_updates: keys({
    on_calendar: text
      .refine(isCalendar, "a calendar event of systemd in UTC, such as 06:00 or Sun 03:00")
      .default("06:00")
      .describe("When the timer elapses, as in OnCalendar="),
    random_delay: duration.prefault("1h").describe("Each run waits for a random part of this"),
    never_restart: oneOrMore(unitGlob).default([]).describe("Units that are never restarted"),
    reboot: z.boolean().default(false).describe("Whether to reboot at once if a package needs it"),
  })
    .optional()
    .describe("A timer that installs what publish-package releases, and restarts its units"),
  boot_setup: z
    .array(
      keys({
        name: text.describe("What it is, such as routes"),
        lost_with: unitName.describe("It is lost when this unit stops or restarts"),
        by: unitName.optional().describe("Unit whose start sets it up again. Default: only a boot"),
        cuts: hosts
          .optional()
          .describe("Hosts that are out of reach without it. Default: all nodes"),
      }),
    )
    .max(100)
    .optional()
    .describe("Parts of the network's setup that the boot makes once, such as routes"),
};

const packageUpdates: z.ZodType<PackageUpdates> = z.strictObject({
  onCalendar: json.text,
  randomDelay: json.micros,
  neverRestart: json.texts,
  reboots: z.boolean(),
});

const bootSetup: z.ZodType<BootSetup> = z.strictObject({
  name: json.text,
  lostWith: json.text,
  by: json.text.exactOptional(),
  cuts: json.nodes,
});

/** The same fields of a host in log headers. */
export const packageFields = {
  packageUpdates: packageUpdates.exactOptional(),
  bootSetup: z.array(bootSetup).exactOptional(),
};

/** Resolves the keys of a host group. */
export function resolvePackages(
  { package_updates: updates, boot_setup: setup }: z.output<z.ZodObject<typeof packageKeys>>,
  path: Path,
  names: Names,
): Pick<HostSpec, "packageUpdates" | "bootSetup"> {
  const bootSetup = setup?.map(({ name, lost_with: lostWith, by, cuts }, i) => ({
    name,
    lostWith,
    ...(by === undefined ? {} : { by }),
    cuts: cuts === undefined ? [] : names.hostList([...path, "boot_setup", i, "cuts"], cuts),
  }));
  return {
    ...(updates && {
      packageUpdates: {
        onCalendar: updates.on_calendar,
        randomDelay: updates.random_delay,
        neverRestart: updates.never_restart,
        reboots: updates.reboot,
      },
    }),
    ...(bootSetup && { bootSetup }),
  };
}
