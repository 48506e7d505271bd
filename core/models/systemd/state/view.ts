import type { UnitStatus } from "./client.js";
import { activeState, subState } from "./context.js";
import type { SystemdState } from "./state.js";

/** A unit as `systemctl status` shows it. */
export interface UnitView extends UnitStatus {
  /** Path of its unit file, or "". */
  readonly fragment: string;
}

/** Returns the state of a unit without changing anything. Null if it isn't loaded. */
export function viewUnit(state: SystemdState, name: string): UnitView | null {
  const unit = state.units.get(name);
  if (unit === undefined) return null;
  return {
    name,
    description: unit.config.description,
    loadState: unit.load,
    activeState: activeState(unit),
    subState: subState(unit),
    fragment: unit.fragment,
  };
}
