import { wording } from "../text/words/index.js";

/** The reasons for a reboot that the host itself gives. `host.rebooting` stores only their words. */
export const REBOOT_REASONS = {
  operator: wording("operator"),
  rollback: wording("operator boots the other slot"),
  unhealthy: wording("not healthy when the slot was to be marked good"),
  packages: wording("package update"),
  systemctl: wording("systemctl {verb} in {unit}"),
  /** `FailureAction=` and similar settings. */
  action: wording("{on}Action={action} of {unit}"),
} as const;

/** Who asked for a reboot. `other` is a daemon of a plugin, or a program in a real log. */
export interface RebootCause {
  readonly by: keyof typeof REBOOT_REASONS | "updater" | "other";
  /** The unit that asked. */
  readonly unit?: string | undefined;
}

/** Reads the reason of `host.rebooting`. Updaters say `update`, and some add the version. */
export function rebootCauseOf(reason: string): RebootCause {
  if (/^update\b/.test(reason)) return { by: "updater" };
  for (const by of Object.keys(REBOOT_REASONS) as (keyof typeof REBOOT_REASONS)[]) {
    const parts: Partial<Record<string, string>> | null = REBOOT_REASONS[by].read(reason);
    if (parts !== null) return { by, unit: parts.unit };
  }
  return { by: "other" };
}
