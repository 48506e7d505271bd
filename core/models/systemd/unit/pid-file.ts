import { enterRunning, type Service, setMainPid } from "./service.js";

/**
 * Reads PIDFile= (service_load_pid_file).
 *
 * @returns `changed` if it names a new main process, `same` if it names the current one, `none` if
 *   the file or the process doesn't exist
 */
export function loadPidFile(service: Service): "changed" | "same" | "none" {
  const { config, runtime, dispatch } = service;
  const word =
    dispatch.state.files
      .get(config.pidFile ?? "")
      ?.split("\n", 1)[0]
      ?.trim() ?? "";
  const pid = /^[0-9]{1,10}$/.test(word) ? Number(word) : 0;
  if (pid === 0) return "none";
  if (runtime.mainPidKnown && pid === runtime.mainPid) return "same";
  if (pid === runtime.controlPid || !dispatch.state.processes.has(pid)) return "none";
  setMainPid(service, pid);
  return "changed";
}

/** Waits in the current state until the file exists (service_demand_pid_file). */
export function demandPidFile(service: Service): void {
  service.runtime.awaitsPidFile = true;
  retryPidFile(service);
}

/** The file that the service waits for was written (service_retry_pid_file). */
export function pidFileWritten(service: Service, path: string): void {
  if (service.runtime.awaitsPidFile === true && service.config.pidFile === path)
    retryPidFile(service);
}

function retryPidFile(service: Service): void {
  if (loadPidFile(service) === "none") return;
  delete service.runtime.awaitsPidFile;
  enterRunning(service, "success");
}
