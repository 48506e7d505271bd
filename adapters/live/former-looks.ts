import { isStoredLoginError, type RolloutStimulus } from "../../core/operate/rollout/index.js";
import { type HostStatus, PART_NAMES } from "../../core/operate/status/index.js";

/** Logs up to 0.9.0 have only sentences for why a look failed, in whole or in part. This gives such a look today's fields. */
export function migrateLook(stimulus: RolloutStimulus): RolloutStimulus {
  if (stimulus.kind !== "looked") return stimulus;
  const { reading } = stimulus;
  if (reading.status === null) {
    if (!isStoredLoginError(reading.error)) return stimulus;
    return { ...stimulus, reading: { ...reading, isLoginError: true } };
  }
  const { unknown, ...status }: HostStatus & { unknown?: readonly string[] } = reading.status;
  if (unknown === undefined) return stimulus;
  const reasons = unknown.flatMap((text) =>
    Object.entries(PART_NAMES)
      .filter(([, name]) => text.startsWith(`${name}: `))
      .map(([part, name]) => [part, text.slice(name.length + 2)]),
  );
  return {
    ...stimulus,
    reading: { ...reading, status: { ...status, unread: Object.fromEntries(reasons) } },
  };
}
