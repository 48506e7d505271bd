/** The servers that have not recovered from the faults, although the service as a whole has. */
import type { Aftermath, WritesAudit } from "../../sim/runs/index.js";
import { dependenciesOf, type Scenario } from "../../sim/scenario/index.js";

/**
 * Turns an audit without a lost write into a failure, if a server of the user's is silent at its end, or has stopped working.
 *
 * @param stopped - the servers that used a dependency regularly before the faults, and not afterwards
 */
export function withLeftBehind(
  audit: WritesAudit,
  scenario: Scenario,
  stopped: Aftermath["stopped"] = [],
): WritesAudit {
  const isJudged = audit.outcome === "kept" || (audit.outcome === "unknown" && !audit.limit);
  if (!isJudged) return audit;
  const excused = [...(scenario.allowUntested ?? []), ...dependenciesOf(scenario)];
  const silent = audit.servers.filter((host) => !excused.includes(host));
  if (silent.length > 0) {
    const detail = `${silent.join(" and ")} gave no reply after the faults, while other servers did`;
    return { outcome: "left-behind", detail, servers: silent };
  }
  const worker = stopped.find(({ host }) => !excused.includes(host));
  if (worker === undefined) return audit;
  const detail = `${worker.host} used ${worker.dependency} regularly before, and never again; connect again after an error or a timeout`;
  return { outcome: "left-behind", detail, servers: [worker.host] };
}
