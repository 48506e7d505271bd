import { DAY, MINUTE } from "../../../core/kernel/index.js";
import { classifyUserData } from "../../../core/models/cloudconfig/index.js";
import type { WeeklyWindow } from "../../../core/models/drain-controller/index.js";
import { UTC_TABLE } from "../../../core/models/update/index.js";
import { type Scenario, START } from "../scenario.js";
import { type RawKubernetes, WEEKDAYS } from "../schema/kubernetes.js";
import type { RawScenario } from "../schema/schema.js";
import type { HostSpec } from "../spec/host.js";
import { checkZone, zoneTable } from "../values/time-zone.js";
import type { SourceDocument } from "../yaml/document.js";
import type { Includes } from "../yaml/include.js";
import { mergeCloudConfig } from "../yaml/merge-cloud-config.js";
import type { Names } from "./names.js";
import { amountOf, resolveCluster } from "./workloads.js";

/** Resolves `kubernetes:`. It also returns the hosts, because locksmithd must not reboot the nodes. */
export function resolveKubernetes(
  source: SourceDocument,
  raw: RawScenario,
  hosts: readonly HostSpec[],
  names: Names,
  includes: Includes,
): Partial<Pick<Scenario, "hosts" | "kubernetes">> {
  const { kubernetes } = raw;
  if (kubernetes === undefined) return {};
  const { members, cluster } = resolveCluster(source, kubernetes, hosts, names, includes);
  const own = members.find(
    ({ osFamily }) => osFamily === "fedora-coreos" || osFamily === "bottlerocket",
  );
  if (own !== undefined && raw.update !== undefined) {
    source.report(
      ["kubernetes", "nodes"],
      "E_SCENARIO_VALUE",
      `the node ${own.name} of the family ${own.osFamily}`,
      "nodes that leave their reboots to the controller",
      "Use the family flatcar. The update agent of this one reboots it without a drain.",
    );
  }
  const nodes = new Set(members);
  const { drain, max_reboots: max } = kubernetes;
  return {
    hosts: hosts.map((host) => (nodes.has(host) ? withoutLocksmith(host) : host)),
    kubernetes: {
      hosts: members.map(({ index }) => index),
      cluster,
      podStart: kubernetes.pod_start,
      podStop: kubernetes.pod_stop,
      stuckAfter: kubernetes.stuck_after,
      controller: kubernetes.controller,
      maxReboots: max === undefined ? null : amountOf(max),
      window: resolveWindow(source, raw, kubernetes),
      period: kubernetes.period ?? null,
      lockExpiry: kubernetes.lock_expires ?? null,
      drainTimeout: drain.timeout ?? null,
      afterFailure: drain.then === "stop" ? "fail" : (drain.then ?? null),
      force: drain.force ?? null,
    },
  };
}

const NO_REBOOTS = "#cloud-config\ncoreos: { update: { reboot-strategy: off } }\n";

/** A strategy that the scenario names stays, so that it can show what two coordinators do to each other. So does a config of Ignition. */
function withoutLocksmith(host: HostSpec): HostSpec {
  const { cloudConfig, oemConfig = "", osFamily = "flatcar" } = host;
  if (osFamily !== "flatcar" || host.ignition !== undefined) return host;
  if (/reboot[-_]strategy/i.test(cloudConfig + oemConfig)) return host;
  return classifyUserData(cloudConfig) === "script"
    ? { ...host, oemConfig: mergeCloudConfig(oemConfig, NO_REBOOTS) }
    : { ...host, cloudConfig: mergeCloudConfig(cloudConfig, NO_REBOOTS) };
}

function resolveWindow(
  source: SourceDocument,
  raw: RawScenario,
  { days, timezone = "UTC", window_length: length, window_start: start }: RawKubernetes,
): WeeklyWindow | null {
  const isZone = checkZone(source, ["kubernetes", "timezone"], timezone);
  if (!isZone || (days ?? start ?? length) === undefined) return null;
  const [hour = 0, minute = 0] = (start ?? "0:00").split(":").map(Number);
  const opens = (hour * 60 + minute) * MINUTE;
  const spans = (days ?? WEEKDAYS).map((day) => {
    const from = WEEKDAYS.indexOf(day) * DAY + opens;
    return { start: from, end: from + (length ?? DAY - opens) };
  });
  return { spans, zone: zoneTable(timezone, raw.date ?? START, raw.duration) ?? UTC_TABLE };
}
