import { unreachable } from "../kernel/index.js";
import {
  type SystemdEffect,
  type SystemdFact,
  type SystemdStimulus,
  systemd,
} from "../models/systemd/index.js";
import { cloudInitJobEnded } from "./cloudinit.js";
import { armTimer, type HostStep } from "./context.js";
import { provideMentioned } from "./image.js";
import { followSetup } from "./packages.js";
import { goDown } from "./power.js";
import { exec, kill } from "./processes.js";
import { tellSystemctl } from "./programs.js";
import { systemctlOfCall } from "./systemctl.js";

/** Delivers a stimulus to systemd, and carries out what it requests. */
export function stepSystemd(step: HostStep, stimulus: SystemdStimulus): void {
  const { host, out } = step;
  if (host.power !== "up") return;
  provideMentioned(host, stimulus);
  const facts: SystemdFact[] = [];
  const effects: SystemdEffect[] = [];
  systemd.step(host.systemd, stimulus, step.now, { facts, effects });
  tellSystemctl(step, facts, effects);
  for (const fact of facts) out.facts.push(fact);
  if (host.config.bootSetup !== undefined) for (const fact of facts) followSetup(step, fact);
  for (const effect of effects) performSystemd(step, effect);
  for (const fact of facts) {
    if (fact.kind === "systemd.job") cloudInitJobEnded(step, fact.unit);
  }
}

function performSystemd(step: HostStep, effect: SystemdEffect): void {
  switch (effect.kind) {
    case "exec":
      exec(step, effect);
      return;
    case "kill":
      kill(step, effect);
      return;
    case "systemd-reply":
      if (systemctlOfCall(effect.id) !== null) return;
      if (step.host.cloudInit?.call === effect.id) {
        step.inbox.push({ to: "cloud-init", stimulus: effect });
      } else {
        step.inbox.push({ to: "fleet", stimulus: effect });
      }
      return;
    case "unit-changed":
      step.inbox.push({ to: "fleet", stimulus: effect });
      return;
    case "host-action":
      step.inbox.push({ to: "host", stimulus: effect });
      return;
    case "shutdown-complete":
      goDown(step, step.host.halting ?? "reboot");
      return;
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "systemd", effect);
      return;
    default:
      unreachable(effect);
  }
}
