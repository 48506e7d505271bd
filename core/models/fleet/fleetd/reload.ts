import { MINUTE, SECOND } from "../../../kernel/index.js";
import type { EtcdReply } from "../../etcd/index.js";
import {
  arm,
  callEtcd,
  disarm,
  fixesOf,
  forget,
  presenceOf,
  type Step,
  ttlSeconds,
} from "../process/index.js";
import { writeMachine } from "../registry/index.js";
import { killedBySignal, startComponents, terminate } from "./server.js";

/**
 * SIGHUP: fleetd reads its configuration again.
 *
 * fleet 1.0 intends to replace the old server with a new one, but the old one continues, because
 * its `Kill` does nothing during a reload (server.go). The new server cannot register while the old
 * one keeps the machine in the registry, so it retries forever. No signal is handled in that time,
 * because the goroutine for signals waits for the new server. Both servers share the API's sockets,
 * and the new one responds with 503. Registration succeeds once the presence of the old server has
 * expired. From then on two identical servers run, which count as one here.
 *
 * The settings come from the environment of the process, which SIGHUP doesn't change, so the
 * configuration stays the same.
 */
export function reloadConfig(step: Step): void {
  const { state } = step;
  if (state.phase === "down" || state.phase === "purging") return;
  if (!state.server.hearsSignals) killedBySignal(step);
  else if (fixesOf(step).reloadsInPlace) reloaded(step);
  else if (state.server.reload !== null) state.server.reload.waiting ??= "SIGHUP";
  else {
    state.server.reload = { backoff: SECOND, asked: 0, waiting: null };
    registerSecond(step);
  }
}

/** SIGTERM. It waits for a reload to end. If several signals wait, only the first one counts. */
export function requestStop(step: Step): void {
  const { reload } = step.state.server;
  if (reload === null) terminate(step);
  else reload.waiting ??= "SIGTERM";
}

/** The second server tries to register. */
export function registerSecond(step: Step): void {
  const { config } = step.state;
  const write = writeMachine(config.keyPrefix, presenceOf(config), ttlSeconds(step.state), false);
  callEtcd(step, "reload", write);
}

/** Handles the reply to that registration: the second server runs, or tries again. */
export function secondReplied(step: Step, reply: EtcdReply): void {
  const { state } = step;
  const { reload } = state.server;
  if (reload === null) return;
  if (!reply.ok) {
    arm(step, "reload", reload.backoff);
    reload.backoff = Math.min(2 * reload.backoff, MINUTE);
    return;
  }
  state.server.reload = null;
  reloaded(step);
  if (state.phase === "registering") {
    disarm(step, "register");
    forget(step, "register");
    forget(step, "register-create");
    startComponents(step);
  }
  if (reload.waiting === "SIGTERM") terminate(step);
  else if (reload.waiting === "SIGHUP") reloadConfig(step);
}

function reloaded(step: Step): void {
  step.out.facts.push({ kind: "fleet.reloaded", machine: step.state.config.machineId });
}
