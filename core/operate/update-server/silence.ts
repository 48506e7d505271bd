import { HOUR, type Micros } from "../../kernel/index.js";
import type { NebraskaPolicy } from "../../models/update/index.js";
import type { ServerState } from "./state.js";
import type { Step } from "./step.js";

/** Within this time, every host checks. */
export const CHECK_ROUND: Micros = HOUR;

/** After so long, a host has missed more than one check. */
export const MISSED_AFTER: Micros = 2 * CHECK_ROUND;

/** How long a host has been silent while the service could have heard it. */
export const silenceOf = ({ listeningSince }: ServerState, heardAt: Micros, now: Micros): Micros =>
  now - Math.max(heardAt, listeningSince);

/** Whether a host has been silent for longer than an update may take, and has missed more than one check. */
export function isGone(
  { state, now }: Pick<Step, "state" | "now">,
  policy: NebraskaPolicy,
  heardAt: Micros,
): boolean {
  return silenceOf(state, heardAt, now) > Math.max(policy.updateTimeout, MISSED_AFTER);
}
