import type { DrivenRollout } from "../../../core/dashboard/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import type { RolloutStimulus } from "../../../core/operate/rollout/index.js";
import type { ChangeResult, Refusal } from "../../../core/operate/update-server/index.js";
import type { DashboardSource } from "../../protocols/web/index.js";

/** The controller, once it runs. */
export interface RunningDriver {
  now(): Micros;
  /** Returns when the stimulus is in the log. @throws if it can't be written */
  deliver(stimulus: RolloutStimulus): void;
}

const refusal = (problem: Refusal["problem"], message: string): Refusal => ({
  ok: false,
  problem,
  message,
});

/** What the web interface shows of a rollout, and how it steers it. */
export function rolloutSource(shown: DrivenRollout, driver: () => RunningDriver): DashboardSource {
  return {
    overview: () => shown.overview(driver().now()),
    rollout: (id) => shown.rollout(id, driver().now()),
    hosts: (query) => shown.hosts(query, driver().now()),
    everyHost: (filter) => shown.everyHost(filter, driver().now()),
    host: (appId, id) => shown.host(appId, id, driver().now()),
    async change(change, author): Promise<ChangeResult> {
      if (change.kind !== "steer-rollout") {
        const advice = "To change anything else, abort it and run the command again.";
        return refusal(
          "invalid",
          `A driver can only pause, resume or abort its rollout. ${advice}`,
        );
      }
      const { rollout, action } = change;
      const { id, status, actions } = shown.summary(driver().now());
      if (rollout !== id)
        return refusal("not-found", `There is no rollout ${rollout}. This driver's is ${id}.`);
      if (!actions.includes(action)) {
        const advice = actions.length > 0 ? ` You can ${actions.join(" or ")} it.` : "";
        return refusal("conflict", `Cannot ${action} a rollout that is ${status}.${advice}`);
      }
      driver().deliver({ kind: "steer", action, author });
      return { ok: true };
    },
  };
}
