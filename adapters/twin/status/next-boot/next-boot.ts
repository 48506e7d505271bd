import type { BootRisk, HostStatus } from "../../../../core/operate/status/index.js";
import { readUnits } from "../baseline/index.js";
import type { Look } from "../look.js";
import { KERNEL_FILE_SCRIPT, kernelRisks } from "./kernel.js";
import { FSTAB_SCRIPT, mountRisks } from "./mounts.js";
import { NETWORK_FILE_SCRIPT, networkRisks } from "./network.js";
import { LOGIN_SCRIPT, programRisks } from "./programs.js";
import { readStartup, STARTUP_SCRIPT } from "./startup.js";
import { UNIT_FILE_SCRIPT, unitRisks } from "./units.js";

/** It follows the scripts that list the units and the network. */
export const NEXT_BOOT_SCRIPT: string = [
  STARTUP_SCRIPT,
  UNIT_FILE_SCRIPT,
  FSTAB_SCRIPT,
  NETWORK_FILE_SCRIPT,
  LOGIN_SCRIPT,
  KERNEL_FILE_SCRIPT,
].join("\n");

/** If one of these fails, what it would have shown is unknown. */
const LISTINGS =
  "active baseline startup starts missing-files fstab addresses routes networkd network-manager ifupdown sockets boot-space";

/** Returns nothing if the script was not asked for it. The look gets the reason for each part that could not be read. */
export function bootRisksOf(look: Look): Pick<HostStatus, "bootRisks"> {
  if (!look.has("startup")) return {};
  const failed = LISTINGS.split(" ").find((part) => look.has(part) && !look.hasSucceeded(part));
  if (failed !== undefined) look.miss("nextBoot", failed);
  const startup = readStartup(look);
  const units = readUnits(look);
  const risks: BootRisk[] = [
    ...kernelRisks(look),
    ...mountRisks(look, startup, units.required),
    ...unitRisks(look, startup, units),
    ...networkRisks(look, units),
    ...programRisks(look, startup),
  ];
  return { bootRisks: [...Map.groupBy(risks, ({ name }) => name).values()].flatMap(firstOf) };
}

const firstOf = (risks: readonly BootRisk[]): BootRisk[] => risks.slice(0, 1);
