import type { Diagnostic, Parsed } from "../../../core/kernel/index.js";
import { policyWindow, type WeeklyWindow } from "../../../core/models/drain-controller/index.js";
import { UTC_TABLE, type ZoneTable } from "../../../core/models/update/index.js";
import type { DrainPolicy } from "../../../core/operate/rollout/index.js";
import { checkZone } from "../values/time-zone.js";
import { drainOf, ignoredKey } from "./driver-file.js";
import { keysAt, type PolicyDocument, readPolicy } from "./read.js";
import { checkDays, resolveWindow } from "./window.js";

type ZoneLookup = (name: string) => ZoneTable | null;

interface ServiceDrain extends DrainPolicy {
  readonly window: WeeklyWindow | null;
  /** The warnings that say that the window, or a part of it, was not understood. */
  readonly windowProblems: readonly Diagnostic[];
}

const TAKEN = /^reboot(\.(drain|budgets|days|window_start|window_length|timezone))?$/;

/** Parses what a policy file says about drains and the reboot window, for the update service. Its other rules come from its groups. */
export function parseServiceDrain(
  written: string,
  file: string,
  zoneOf: ZoneLookup,
): Parsed<ServiceDrain> {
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
    // Without a window, the only warning is that of an empty file, which the first reading has given.
    const doubts = window.ok && window.value !== null ? window.warnings : [];
    const windowProblems = window.ok ? doubts : window.diagnostics.map(asWarning);
    warnings.push(...windowProblems);
    if (window.ok && window.value === null && document.written.reboot.timezone !== undefined)
      warnings.push(
        ignoredKey(document.source, ["reboot", "timezone"], "the policy has no window"),
      );
    return { ...drain, window: window.ok ? window.value : null, windowProblems };
  });
}

function asWarning(error: Diagnostic): Diagnostic {
  const advice = `${error.advice} Until then there is no window, and hosts reboot at any time.`;
  return { ...error, severity: "warning", advice };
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
