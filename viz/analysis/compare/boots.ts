import {
  aligned,
  compareNames,
  formatDuration,
  listNames,
  printable,
} from "../../../core/view/index.js";
import { bootsOf, missingIn, releaseName } from "../incident/index.js";
import type { Timeline } from "../timeline/index.js";

/** A boot, as `orrery diff LOGS --json` prints it. */
interface BootRow {
  readonly host: string;
  readonly boot: number;
  /** In µs since the logs began. */
  readonly from: number;
  readonly to: number;
  /** "" if the logs do not name it. */
  readonly release: string;
  readonly isAssumed: boolean;
  readonly wentBack: boolean;
  readonly failed: readonly string[];
  /** Null if the log of the boot is filtered, or ends before multi-user.target. */
  readonly missing: readonly string[] | null;
}

/** The boots of all hosts in real logs. */
export function compareBoots(timeline: Timeline): BootRow[] {
  const hosts = [...bootsOf(timeline)].sort(([a], [b]) => compareNames(a, b));
  return hosts.flatMap(([host, boots]) =>
    boots.map((boot, i) => ({
      host,
      boot: i + 1,
      from: boot.up.at,
      to: boot.to,
      release: releaseName(boot.release),
      isAssumed: boot.isAssumed,
      wentBack: boot.left !== null,
      failed: [...boot.units].filter((unit) => boot.troubles.has(unit)).sort(compareNames),
      missing: boot.isWhole ? missingIn(timeline, boot) : null,
    })),
  );
}

/** Formats boots as a table. */
export function formatBoots(boots: readonly BootRow[]): string {
  const rows = boots.map(
    ({ host, boot, from, to, release, isAssumed, wentBack, failed, missing }) => [
      printable(host),
      String(boot),
      formatDuration(to - from),
      `${release || "?"}${release && isAssumed ? " (assumed)" : ""}${wentBack ? ", went back" : ""}`,
      listNames(failed) || "-",
      missing === null ? "?" : listNames(missing) || "-",
    ],
  );
  const titles = ["HOST", "BOOT", "LASTED", "RELEASE", "FAILED", "NEWLY MISSING"];
  return `${aligned([titles, ...rows], { right: [1, 2] }).join("\n")}\n`;
}
