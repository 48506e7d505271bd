import { formatDuration } from "../../../core/view/index.js";
import { electionDefaults, parseScenario, type Scenario } from "../../../sim/scenario/index.js";
import { type ChangedSetting, settingSuspect } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Removable } from "./removable.js";

interface Setting extends Omit<ChangedSetting, "value" | "usual"> {
  /** Its value in words. */
  read(scenario: Scenario): string;
  reset(scenario: Scenario, defaults: Scenario): Scenario;
}

/** A setting that consists of these keys of a section. */
function setting<Section extends "etcd" | "fleet" | "safeguards">(
  name: string,
  section: Section,
  keys: readonly (keyof Scenario[Section])[],
  write: (value: unknown) => string = String,
): Setting {
  return {
    name,
    read: (scenario) => keys.map((key) => write(scenario[section][key])).join(" / "),
    reset(scenario, defaults) {
      const usual = Object.fromEntries(keys.map((key) => [key, defaults[section][key]]));
      return { ...scenario, [section]: { ...scenario[section], ...usual } };
    },
  };
}

const duration = (value: unknown): string => formatDuration(Number(value));

const SETTINGS: readonly Setting[] = [
  // They change together, because etcd refuses an election timeout below five heartbeats.
  {
    ...setting("etcd's heartbeat / election timeout", "etcd", ["heartbeat", "election"], duration),
    shownBy: "etcd.started",
  },
  setting("etcd's snapshot_count", "etcd", ["snapshotCount"]),
  setting("etcd's pre_vote", "safeguards", ["preVote"]),
  setting("etcd's check_quorum", "safeguards", ["checkQuorum"]),
  setting("fleet's agent_ttl", "fleet", ["agentTtl"], duration),
  setting("fleet's engine_reconcile_interval", "fleet", ["engineReconcile"], duration),
  setting("fleet's etcd_request_timeout", "fleet", ["etcdRequestTimeout"], duration),
  setting("fleet's enable_grpc", "fleet", ["enableGrpc"]),
  { ...setting("max_reboots", "safeguards", ["maxReboots"]), kind: "reboots-not-coordinated" },
];

/** The schema owns the defaults, so they are read from a scenario that sets nothing. */
function defaultsFor({ etcd }: Scenario): Scenario {
  const text = "{ orrery: 1, name: s, duration: 1m, hosts: [{ name: h, os: { version: 1.0.0 } }] }";
  const parsed = parseScenario(text, { file: "defaults.yaml" });
  if (!parsed.ok) throw new Error("the scenario of defaults is invalid");
  const safeguards = { ...parsed.value.safeguards, ...electionDefaults(etcd.version) };
  return { ...parsed.value, safeguards };
}

/** The settings that differ from their defaults. A run without one has its default. */
export function changedSettings(scenario: Scenario, timeline: Timeline): Removable[] {
  const defaults = defaultsFor(scenario);
  return SETTINGS.flatMap(({ read, reset, ...named }): Removable[] => {
    const [value, usual] = [read(scenario), read(defaults)];
    if (value === usual) return [];
    const suspect = settingSuspect(timeline, { ...named, value, usual });
    return [{ ...suspect, parts: [], role: "configures", reset: (one) => reset(one, defaults) }];
  });
}
