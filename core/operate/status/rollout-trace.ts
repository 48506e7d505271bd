import { isNewer } from "../../rules/policy/index.js";
import type { HostStatus, RolloutTrace } from "./status.js";

type Update = NonNullable<RolloutTrace["update"]>;

/** `returned`: an operator has taken the host back to its old slot. */
export interface UpdateVerdict {
  readonly state: "updating" | "interrupted" | "failed" | "returned";
  readonly why: string;
}

/** Where an update stands in each phase of its note. */
const STAGES: Readonly<Record<string, string>> = {
  prepared: "before the installation",
  installing: "during the installation",
  installed: "before the reboot",
  rebooting: "at the reboot",
  confirmed: "before the host was back in service",
  returning: "on the way back",
  "rebooting-back": "on the way back",
};

function stageOf({ phase, hasRebooted }: Update): string {
  const awaitsDriver = phase === "rebooting" && hasRebooted;
  return awaitsDriver ? "after the reboot, which is not confirmed" : (STAGES[phase] ?? phase);
}

const nameOf = ({ version }: Update): string =>
  version === "" ? "the rollout of reboots" : `the rollout of ${version}`;

/**
 * A failure is history once the host runs a newer release. Without slots, the policy's own command has named the release, so it
 * can't be compared with the version of the OS.
 */
function lastUpdate({ rollout, version, slots }: HostStatus): Update | undefined {
  const update = rollout?.update;
  const isOver =
    update?.phase === "failed" && update.version !== "" && isNewer(version, update.version);
  return isOver && slots.length > 0 ? undefined : update;
}

/** Says how the last update of a host by a rollout stands; null if there is nothing to say. */
export function updateVerdict(status: HostStatus): UpdateVerdict | null {
  const update = lastUpdate(status);
  if (update === undefined) return null;
  const { phase, failure } = update;
  const [name, stage] = [nameOf(update), stageOf(update)];
  if (failure !== null && failure.cause !== "taken-back") {
    return { state: "failed", why: `${name} failed: ${failure.detail}` };
  }
  if (phase === "failed") return { state: "returned", why: `${name} was taken back` };
  return status.rollout?.claim?.isAlive === true
    ? { state: "updating", why: `${name} is running, and is ${stage}` }
    : { state: "interrupted", why: `${name} was interrupted ${stage}` };
}

/** What a rollout that no longer runs has left undone on a host. */
export function leftovers(status: HostStatus): string[] {
  const [claim, update] = [status.rollout?.claim, lastUpdate(status)];
  if (claim?.isAlive === true) return [];
  const texts: readonly (string | false)[] = [
    update !== undefined &&
      update.phase !== "failed" &&
      `${nameOf(update)} is not finished. The same command goes on with it`,
    update?.phase === "failed" &&
      updateVerdict(status)?.state === "failed" &&
      `${nameOf(update)} has failed here`,
    update?.cordoned !== undefined && `a rollout has left the node ${update.cordoned} cordoned`,
    update?.isOut === true &&
      "a rollout has taken the host out of service, and its `after` commands have not run",
    claim !== undefined &&
      `the driver ${claim.driver} is gone, and has left its claim. The next rollout takes over`,
  ];
  return texts.filter((text) => text !== false);
}
