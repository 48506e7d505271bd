import type { HostStatus, UpdateSystem } from "../../../../core/operate/status/index.js";
import type { Look } from "../look.js";

/** What an update system says about a host. `version` is absent if os-release has to tell it. */
export type SystemStatus = Pick<HostStatus, "slots" | "needsReboot"> &
  Partial<
    Pick<HostStatus, "version" | "isInstalling" | "installError" | "rebootFor" | "isUnmarked">
  >;

/** How to recognise and read one update system. */
export interface System {
  readonly name: UpdateSystem;
  /** A condition of `sh`. `$R` is the root folder. */
  readonly test: string;
  /** Commands of `sh` that change nothing. `part NAME COMMAND…` runs one with a time limit. */
  readonly script: string;
  /** @param release - the version that os-release gives */
  read(look: Look, release: string): SystemStatus;
}

/** The result for a system whose slots could not be read. */
export function withoutSlots(look: Look, part: string): SystemStatus {
  look.miss("slots", part);
  return { slots: [], needsReboot: look.has("reboot-required") };
}
