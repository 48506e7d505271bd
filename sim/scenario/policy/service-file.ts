import type { Parsed } from "../../../core/kernel/index.js";
import { policyWindow, type WeeklyWindow } from "../../../core/models/drain-controller/index.js";
import { UTC_TABLE, type ZoneTable } from "../../../core/models/update/index.js";
import type { DrainPolicy } from "../../../core/operate/rollout/index.js";
import { checkZone } from "../values/time-zone.js";
import { drainOf, ignoredKey } from "./driver-file.js";
import { keysAt, type PolicyDocument, readPolicy } from "./read.js";
import { checkDays, resolveWindow } from "./window.js";

type ZoneLookup = (name: string) => ZoneTable | null;

const TAKEN = /^reboot(\.(drain|budgets|days|window_start|window_length|timezone))?$/;

/** Parses what a policy file says about drains and the reboot window, for the update service. Its other rules come from its groups. */
export function parseServiceDrain(
  written: string,
  file: string,
  zoneOf: ZoneLookup,
): Parsed<DrainPolicy & { readonly window: WeeklyWindow | null }> {
  return readPolicy(written, file, (document, warnings) => {
    for (const path of [...keysAt(document, []), ...keysAt(document, ["reboot"])]) {
      if (TAKEN.test(path.join("."))) continue;
      const reason =
        "the service takes all rules but those of drains and the window from its groups";
      warnings.push(ignoredKey(document.source, path, reason));
    }
    const drain = drainOf(document);
    if (drain.afterTimeout === "reboot" || drain.afterTimeout === "stop") {
      document.source.report(
        ["reboot", "drain", "then"],
        "E_SCENARIO_VALUE",
        `"${drain.afterTimeout}"`,
        "retry or skip",
        "After the timeout, the service uncordons the node and tries again later. Remove the key.",
      );
    }
    // Releases have ignored the window, so a mistake in it must not keep an upgraded service from starting.
    const window = readPolicy(written, file, (again) => windowOf(again, zoneOf));
    for (const error of window.ok ? [] : window.diagnostics) {
      const advice = `${error.advice} Until then there is no window, and hosts reboot at any time.`;
      warnings.push({ ...error, severity: "warning", advice });
    }
    if (window.ok && window.value === null && document.written.reboot.timezone !== undefined)
      warnings.push(
        ignoredKey(document.source, ["reboot", "timezone"], "the policy has no window"),
      );
    return { ...drain, window: window.ok ? window.value : null };
  });
}

function windowOf(
  { source, written: { reboot } }: PolicyDocument,
  zoneOf: ZoneLookup,
): WeeklyWindow | null {
  const { days, timezone } = reboot;
  checkDays(source, reboot);
  const zone =
    checkZone(source, ["reboot", "timezone"], timezone) && timezone ? zoneOf(timezone) : null;
  return policyWindow(resolveWindow(source, ["reboot"], reboot), days, zone ?? UTC_TABLE);
}
