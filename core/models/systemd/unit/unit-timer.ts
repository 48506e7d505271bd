import type { Micros } from "../../../kernel/index.js";
import type { Dispatch, Timed, Unit } from "../state/index.js";
import { FOREVER } from "../unitfile/index.js";

/** Arms the timeout of a socket's or mount's current state. FOREVER disarms it. */
export function armUnitTimer({ out }: Dispatch, unit: Unit, runtime: Timed, delay: Micros): void {
  const timer = `unit/${unit.name}`;
  if (runtime.timed === true) out.effects.push({ kind: "cancel-timer", timer });
  delete runtime.timed;
  if (delay === FOREVER) return;
  out.effects.push({ kind: "arm-timer", timer, delay });
  runtime.timed = true;
}

/** Records that a state was entered. `lasts` means that it has no timeout. */
export function noteState(dispatch: Dispatch, unit: Unit, runtime: Timed, lasts: boolean): void {
  if (!lasts) {
    runtime.stateSince = dispatch.now;
    return;
  }
  delete runtime.stateSince;
  armUnitTimer(dispatch, unit, runtime, FOREVER);
}

/**
 * After a daemon-reload: arms the timeout with the new settings, counted from when the state was
 * entered.
 */
export function rearmUnitTimer(
  dispatch: Dispatch,
  unit: Unit,
  runtime: Timed,
  timeout: Micros,
): void {
  const end = (runtime.stateSince ?? dispatch.now) + timeout;
  const left = timeout === FOREVER ? FOREVER : Math.max(0, end - dispatch.now);
  armUnitTimer(dispatch, unit, runtime, left);
}
