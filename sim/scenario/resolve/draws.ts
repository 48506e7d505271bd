import type { ClientSpec, Scenario } from "../scenario.js";
import type { RawScenario } from "../schema/schema.js";
import type { HostSpec } from "../spec/host.js";
import type { Setting, SettingDraw } from "../spec/setting-draw.js";
import { writeDuration } from "../values/quantity.js";
import type { Span } from "../values/span.js";
import type { SourceDocument } from "../yaml/document.js";

/** etcd refuses an election timeout below this many heartbeats (embed/config.go). */
const HEARTBEATS_PER_ELECTION = 5;

/** Returns the settings that are written as ranges, of which each seed draws a value. */
export function resolveDraws(
  source: SourceDocument,
  raw: RawScenario,
  hosts: readonly HostSpec[],
  clients: readonly ClientSpec[],
): Pick<Scenario, "draws"> {
  const { etcd, fleet, update } = raw;
  const draws: SettingDraw[] = [];
  const add = (setting: Setting, from: Span | undefined): void => {
    if (from !== undefined && from.low < from.high) draws.push({ setting, from });
  };
  add({ of: "etcd", key: "heartbeat" }, etcd.heartbeat);
  add({ of: "etcd", key: "election" }, etcd.election);
  if (draws.length > 0) checkTiming(source, etcd);
  add({ of: "etcd", key: "snapshotCount" }, etcd.snapshot_count);
  add({ of: "etcd", key: "catchUpEntries" }, etcd.catch_up_entries);
  add({ of: "fleet", key: "agentTtl" }, fleet.agent_ttl);
  add({ of: "fleet", key: "engineReconcile" }, fleet.engine_reconcile_interval);
  add({ of: "fleet", key: "etcdRequestTimeout" }, fleet.etcd_request_timeout);
  add({ of: "policy", key: "maxUpdatesPerPeriod" }, update?.max_updates_per_period);
  add({ of: "policy", key: "period" }, update?.period);
  add({ of: "policy", key: "updateTimeout" }, update?.update_timeout);
  for (const { group, count } of raw.hosts) {
    const nodes = hosts.filter((host) => host.group === group).map(({ index }) => index);
    add({ of: "hosts", key: "count", nodes }, count);
  }
  let first = 0;
  for (const { count, value_size } of raw.clients) {
    const end = first + (count?.high ?? 1);
    const nodes = clients.slice(first, end).map(({ node }) => node);
    add({ of: "clients", key: "count", nodes }, count);
    add({ of: "clients", key: "valueBytes", nodes }, value_size);
    first = end;
  }
  return draws.length === 0 ? {} : { draws };
}

function checkTiming(source: SourceDocument, { heartbeat, election }: RawScenario["etcd"]): void {
  if (election.low >= HEARTBEATS_PER_ELECTION * heartbeat.high) return;
  source.report(
    ["etcd", "election"],
    "E_SCENARIO_VALUE",
    `an election timeout from ${writeDuration(election.low)}`,
    `at least ${HEARTBEATS_PER_ELECTION} heartbeats of ${writeDuration(heartbeat.high)}`,
    "Make the election timeout longer, or the heartbeat interval shorter.",
  );
}
