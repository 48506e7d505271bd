import { ControlledReboots } from "./controlled-reboots.js";
import {
  LockedReboots,
  OwnReboots,
  type RebootActions,
  type RebootStrategy,
  RollingReboots,
} from "./reboots.js";
import type { RolloutPlan } from "./rollout-plan.js";

export function strategyOf(plan: RolloutPlan, actions: RebootActions): RebootStrategy {
  if (plan.drains !== undefined) return new ControlledReboots(plan, plan.drains, actions);
  // The driver has counted the hosts already, so only the window remains.
  if (plan.driver !== undefined) return new OwnReboots(plan, actions);
  switch (plan.reboots.strategy) {
    case "reboot":
      return new OwnReboots(plan, actions);
    case "etcd-lock":
      return new LockedReboots(plan, actions);
    case "rolling":
      return new RollingReboots(plan, actions);
    default:
      return plan.reboots.strategy satisfies never;
  }
}
