import type { SystemdRequest, UnitStatus } from "../../../core/models/systemd/index.js";
import { isChange, type SystemdPort } from "./ports.js";

/**
 * Reports the requests that change a host, and leaves out writes and reloads that would change nothing.
 *
 * A new fleetd knows nothing of the units that it finds, so it writes, reloads and starts them all again.
 */
export function withChanges(
  systemd: SystemdPort,
  changes: (request: SystemdRequest) => void,
): SystemdPort {
  /** Texts of the files that were found and have not been changed since, by unit. */
  const found = new Map<string, string>();
  let needsReload = false;
  const statusOf = async (unit: string): Promise<UnitStatus | undefined> => {
    const reply = await systemd.request({ call: "list-units", units: [unit] });
    return reply.ok && reply.call === "units" ? reply.units[0] : undefined;
  };
  const isInPlace = async (request: SystemdRequest): Promise<boolean> => {
    if (request.call === "daemon-reload") return !needsReload;
    if (!("unit" in request) || !found.has(request.unit)) return false;
    if (request.call === "start") return (await statusOf(request.unit))?.activeState === "active";
    if (request.call !== "write-unit") return request.call === "enable";
    if (found.get(request.unit) !== request.text) return false;
    return (await statusOf(request.unit))?.loadState === "loaded";
  };
  const carryOut: SystemdPort["request"] = async (request) => {
    if (await isInPlace(request)) {
      // A start still cancels a stop that is queued.
      const isSkipped = request.call === "write-unit" || request.call === "daemon-reload";
      return isSkipped ? { ok: true, call: "done" } : systemd.request(request);
    }
    if (isChange(request)) changes(request);
    if (request.call === "write-unit" || request.call === "remove-unit") {
      found.delete(request.unit);
      needsReload = true;
    }
    const reply = await systemd.request(request);
    if (reply.ok && request.call === "daemon-reload") needsReload = false;
    if (reply.ok && reply.call === "files")
      for (const { name, text } of reply.files) found.set(name, text);
    return reply;
  };
  let last: Promise<unknown> = Promise.resolve();
  return {
    changes: systemd.changes,
    request(request) {
      const reply = last.then(() => carryOut(request));
      last = reply;
      return reply;
    },
  };
}
