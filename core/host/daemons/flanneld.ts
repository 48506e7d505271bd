import { MINUTE, nextBelow, unreachable } from "../../kernel/index.js";
import {
  type FlannelEffect,
  type FlannelStimulus,
  flanneld,
  SUBNET_FILE,
} from "../../models/flannel/index.js";
import { armTimer, type DaemonKind, daemonNamed, type HostStep } from "../context.js";
import { callEtcd, clientGone } from "../etcdlink.js";
import type { Daemon } from "../state.js";

/** flanneld, on hosts with container engines. */
export const flannelDaemon: DaemonKind<FlannelStimulus> = {
  name: "flanneld",
  address: "flannel",
  endpoints: "FLANNELD_ETCD_ENDPOINTS",
  matches: (program, { containers }) => program === "flanneld" && containers !== undefined,
  start: startFlannel,
  deliver: stepFlannel,
  stop: stopFlannel,
};

function startFlannel(step: HostStep, { environment }: Daemon): void {
  const { containers, config, generator } = step.host;
  if (containers === undefined || config.containers === undefined) return;
  const { watchesLease, keepsPrevious } = config.containers.flannel;
  const margin = Number(environment.FLANNELD_SUBNET_LEASE_RENEW_MARGIN ?? 60);
  containers.flannel = flanneld.create({
    publicIp: environment.FLANNELD_PUBLIC_IP ?? config.address,
    prefix: environment.FLANNELD_ETCD_PREFIX ?? "/coreos.com/network",
    renewMargin: (Number.isInteger(margin) ? margin : 60) * MINUTE,
    watchesLease,
    previous: keepsPrevious ? containers.flannelSubnet : "",
    seed: nextBelow(generator, 0x1_0000_0000),
  });
  stepFlannel(step, { kind: "start" });
}

/** Drops flanneld after its process has ended. Its lease and docker's bridge stay as they are. */
function stopFlannel(step: HostStep): void {
  const { containers } = step.host;
  if (containers === undefined) return;
  containers.flannel = null;
  clientGone(step, "flannel");
  for (const timer of ["renew", "retry", "watch"]) {
    armTimer(step, "flannel", { kind: "cancel-timer", timer });
  }
}

function stepFlannel(step: HostStep, stimulus: FlannelStimulus): void {
  const flannel = step.host.containers?.flannel ?? null;
  if (flannel === null) return;
  const effects: FlannelEffect[] = [];
  flanneld.step(flannel, stimulus, step.now, { facts: step.out.facts, effects });
  for (const effect of effects) performFlannel(step, effect);
}

function performFlannel(step: HostStep, effect: FlannelEffect): void {
  const { containers } = step.host;
  const pid = daemonNamed(step, "flanneld")?.pid;
  switch (effect.kind) {
    case "etcd-call":
      callEtcd(step, "flannel", effect);
      return;
    case "write-file": {
      const { path, text } = effect;
      if (path === SUBNET_FILE && containers !== undefined) {
        containers.flannelSubnet = /^FLANNEL_SUBNET=(.*)$/m.exec(text)?.[1] ?? "";
      }
      step.inbox.push({ to: "systemd", stimulus: { kind: "file-changed", path, text } });
      return;
    }
    case "ready":
      if (pid === undefined) return;
      step.inbox.push({ to: "systemd", stimulus: { kind: "process-ready", pid } });
      return;
    case "exit":
      if (pid !== undefined) step.inbox.push({ to: "exit", pid, code: effect.code });
      return;
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "flannel", effect);
      return;
    default:
      unreachable(effect);
  }
}
