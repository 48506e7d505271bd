import type { UpdateStimulus } from "../../models/update/index.js";
import { configureAgent } from "../agent.js";
import { shutDown } from "../boot.js";
import { type DaemonKind, type HostStep, rejectSettings } from "../context.js";
import { REBOOT_REASONS } from "../reboot-reason.js";
import type { HostState } from "../state.js";
import { mayMarkGood, startUpdater, stepUpdate } from "../updater.js";
import { isAgentUnit } from "../vendor.js";

/** update_engine. It also gets the messages for the agent, because a host has only one of the two. */
export const updateEngineDaemon: DaemonKind<UpdateStimulus> = {
  name: "update_engine",
  address: "update",
  matches: (program) => program === "update_engine",
  start: startUpdater,
  deliver,
  stop: ({ host }) => clear(host),
  clear,
};

/** The program that updates a host of another OS family: Zincati, or Bottlerocket's updater. */
export const updateAgentDaemon: DaemonKind = {
  name: "update-agent",
  matches: (_program, { config }, { unit }) => isAgentUnit(config.agent?.family, unit),
  start(step, daemon) {
    const error = configureAgent(step.host);
    if (error === null) startUpdater(step);
    else rejectSettings(step, daemon, error, "zincati");
  },
  stop: ({ host }) => clear(host),
};

function deliver(step: HostStep, stimulus: UpdateStimulus): void {
  if (stimulus.kind === "timer" && stimulus.timer === "mark-good" && !mayMarkGood(step.host)) {
    shutDown(step, "reboot", REBOOT_REASONS.unhealthy.write({}));
  } else stepUpdate(step, stimulus);
}

function clear(host: HostState): void {
  host.updateRunning = false;
}
