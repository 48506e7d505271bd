import { findUnitFiles } from "../state/index.js";
import { parseUnitFile, parseUnitName } from "../unitfile/index.js";
import { enterSignal, enterStop, type Service } from "./service.js";

/** The kernel has killed a process of the service for memory (service_notify_cgroup_oom_event, since systemd 243). */
export function oomKilled(service: Service): void {
  const { runtime } = service;
  const oomPolicy = oomPolicyOf(service);
  if (oomPolicy === "continue") return;
  switch (runtime.state) {
    case "condition":
    case "start-pre":
    case "start":
    case "start-post":
    case "stop":
      enterSignal(service, oomPolicy === "stop" ? "stop-sigterm" : "stop-sigkill", "oom-kill");
      return;
    case "exited":
    case "running":
      if (oomPolicy === "stop") enterStop(service, "oom-kill");
      else enterSignal(service, "stop-sigkill", "oom-kill");
      return;
    case "stop-watchdog":
    case "stop-sigterm":
      enterSignal(service, "stop-sigkill", "oom-kill");
      return;
    case "stop-sigkill":
    case "final-sigkill":
      if (runtime.result === "success") runtime.result = "oom-kill";
      return;
    case "stop-post":
    case "final-sigterm":
      enterSignal(service, "final-sigkill", "oom-kill");
      return;
    default:
  }
}

/**
 * OOMPolicy=, from the unit's files as they are now. It is not part of the unit's config, because that would change the state
 * hash of stored logs whose units set it.
 */
function oomPolicyOf({ dispatch: { state }, unit }: Service): string {
  const name = parseUnitName(unit.name);
  const values = (name === null ? [] : findUnitFiles(state, name).paths)
    .flatMap((path) => parseUnitFile(state.files.get(path) ?? "", path).options)
    .filter(({ section, key }) => section === "Service" && key === "OOMPolicy")
    .map(({ value }) => value);
  return values.filter((value) => /^(?:continue|stop|kill)$/.test(value)).at(-1) ?? "stop";
}
