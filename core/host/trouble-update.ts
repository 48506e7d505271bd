import type { UpdateFact } from "../models/update/index.js";
import type { HostState } from "./state.js";
import { troublesOf, WRITE_ERRORS } from "./trouble.js";

/** Why a step of an update fails, as the fact `update.failed` has it. */
export type UpdateFailure = Required<
  Pick<Extract<UpdateFact, { kind: "update.failed" }>, "step" | "message">
>;

const NO_SPACE = WRITE_ERRORS["disk-full"];

const FAILURES = {
  "disk-error": { step: "write", message: WRITE_ERRORS["disk-error"] },
  "disk-full": { step: "space", message: NO_SPACE },
  "boot-full": { step: "boot-space", message: `installing the kernel: ${NO_SPACE}` },
  "finalize-fails": { step: "finalize", message: "" },
} as const satisfies Readonly<Record<string, UpdateFailure>>;

/** Returns the failure for the first of these troubles that a host has; null if it has none. */
export function updateFailure(
  host: HostState,
  ...kinds: readonly (keyof typeof FAILURES)[]
): UpdateFailure | null {
  const kind = kinds.find((one) => troublesOf(host, one).length > 0);
  return kind === undefined ? null : FAILURES[kind];
}

/**
 * Why an image cannot be installed to the other slot; null if it can. A slot is a partition of its own, so a full root file
 * system matters only on Flatcar, whose postinst downloads extensions to /var. Bottlerocket's slots include their /boot.
 */
export function slotFailure(host: HostState): UpdateFailure | null {
  if (host.agent !== undefined) return updateFailure(host, "disk-error");
  const root = host.config.flatcar ? (["disk-full"] as const) : [];
  return updateFailure(host, "disk-error", ...root, "boot-full", "finalize-fails");
}

/** Whether rpm-ostree refuses to finalize the staged deployment, so that the host does not reboot. */
export const refusesToFinalize = (host: HostState): boolean =>
  troublesOf(host, "finalize-fails").some(({ atShutdown }) => !atShutdown);
