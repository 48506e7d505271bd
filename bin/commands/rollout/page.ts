import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { DashboardSource } from "../../../adapters/web/index.js";
import { DrivenRollout } from "../../../core/dashboard/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import type { RolloutConfig, RolloutStimulus } from "../../../core/rollout/index.js";
import type { ChangeResult, Refusal } from "../../../core/update-server/index.js";
import { bandOf, type Rehearsal } from "../../../sim/twin/index.js";
import { openDashboard, type WebFlags } from "../../flags/web.js";
import { Interruption } from "../../terminal/interruption.js";

/** An open page asks again within this time. */
const LAST_LOOK_MS = 4_000;

interface Driver {
  now(): Micros;
  /** Returns when the stimulus is in the log. @throws if it can't be written */
  deliver(stimulus: RolloutStimulus): void;
}

/** The web interface of `--apply`. */
export interface RolloutPage {
  readonly link: string;
  /** Its `machine` is the controller, watched by the page. */
  readonly shown: DrivenRollout;
  attach(driver: Driver): void;
  /** Lets an open page see the end. After a halt in a terminal, it waits for ^C. */
  linger(): Promise<void>;
  close(): Promise<void>;
}

const refusal = (problem: Refusal["problem"], message: string): Refusal => ({
  ok: false,
  problem,
  message,
});

/** @throws FlagError */
export async function openPage(
  config: RolloutConfig,
  rehearsal: Rehearsal | null,
  flags: WebFlags,
): Promise<RolloutPage> {
  const band = rehearsal === null ? "this run was not rehearsed" : bandOf(rehearsal, config.policy);
  const shown = new DrivenRollout(
    config,
    typeof band === "string" ? `There is no forecast, because ${band}.` : band,
  );
  let driver: Driver = { now: () => 0, deliver() {} };
  let askedMs = -Infinity;
  const source: DashboardSource = {
    overview() {
      askedMs = performance.now();
      return shown.overview(driver.now());
    },
    rollout: (id) => shown.rollout(id, driver.now()),
    hosts: (query) => shown.hosts(query, driver.now()),
    host: (appId, id) => shown.host(appId, id, driver.now()),
    async change(change, author): Promise<ChangeResult> {
      if (change.kind !== "steer-rollout") {
        const advice = "To change anything else, abort it and run the command again.";
        return refusal(
          "invalid",
          `A driver can only pause, resume or abort its rollout. ${advice}`,
        );
      }
      const { rollout, action } = change;
      const { id, status, actions } = shown.summary(driver.now());
      if (rollout !== id)
        return refusal("not-found", `There is no rollout ${rollout}. This driver's is ${id}.`);
      if (!actions.includes(action)) {
        const advice = actions.length > 0 ? ` You can ${actions.join(" or ")} it.` : "";
        return refusal("conflict", `Cannot ${action} a rollout that is ${status}.${advice}`);
      }
      driver.deliver({ kind: "steer", action, author });
      return { ok: true };
    },
  };
  return {
    ...(await openDashboard(source, flags)),
    shown,
    attach(running) {
      driver = running;
    },
    async linger() {
      const isAttended = process.stdin.isTTY && process.stdout.isTTY;
      if (isAttended && shown.summary(driver.now()).status === "halted") {
        console.error("The web interface stays open until ^C.");
        await once(new Interruption().signal, "abort");
      } else if (performance.now() - askedMs < LAST_LOOK_MS) await sleep(LAST_LOOK_MS);
    },
  };
}
