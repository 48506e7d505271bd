/** One run tries all routes and can take many minutes, so it tells the check of each route on the way. */
import { BroadcastChannel } from "node:worker_threads";
import { outside } from "../../../../sim/programs/runtime/index.js";
import type { RouteProgress } from "../../../../sim/runs/index.js";
import { purposeOf } from "../../../../sim/scenario/index.js";
import type { Client } from "../../../client/index.js";

/** It goes past the thread in between, which is blocked until the run ends. Nothing comes back, so the run stays deterministic. */
export function sendProgress({ workload }: Client, routes: readonly RouteProgress[]): void {
  const { progressChannel } = purposeOf(workload, "trials") ?? {};
  if (progressChannel === undefined) return;
  outside(() => {
    const channel = new BroadcastChannel(progressChannel);
    channel.postMessage(routes);
    channel.close();
  });
}
