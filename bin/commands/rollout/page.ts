import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { DashboardSource } from "../../../adapters/protocols/web/index.js";
import { type RunningDriver, rolloutSource } from "../../../adapters/twin/rollout/index.js";
import { DrivenRollout } from "../../../core/dashboard/index.js";
import type { RolloutConfig } from "../../../core/operate/rollout/index.js";
import { bandOf, type Rehearsal } from "../../../sim/twin/index.js";
import { openDashboard, type WebFlags } from "../../flags/web.js";
import { Interruption } from "../../terminal/interruption.js";

/** An open page asks again within this time. */
const LAST_LOOK_MS = 4_000;

/** The web interface of `--apply`. */
export interface RolloutPage {
  readonly link: string;
  /** Its `machine` is the controller, watched by the page. */
  readonly shown: DrivenRollout;
  attach(driver: RunningDriver): void;
  /** Lets an open page see the end. After a halt in a terminal, it waits for ^C. */
  linger(): Promise<void>;
  close(): Promise<void>;
}

/** @throws FlagError */
export async function openPage(
  config: RolloutConfig,
  rehearsal: Rehearsal | null,
  flags: WebFlags,
): Promise<RolloutPage> {
  const band = rehearsal === null ? "this run was not rehearsed" : bandOf(rehearsal);
  const shown = new DrivenRollout(
    config,
    typeof band === "string" ? `There is no forecast, because ${band}.` : band,
  );
  let driver: RunningDriver = { now: () => 0, deliver() {} };
  let askedMs = -Infinity;
  const own = rolloutSource(shown, () => driver);
  const source: DashboardSource = {
    ...own,
    overview() {
      askedMs = performance.now();
      return own.overview();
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
