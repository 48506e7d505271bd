import { formatTime } from "../../../core/view/index.js";
import type { RunOrigin } from "../../../sim/runs/index.js";
import {
  counterfactual,
  type HostSpec,
  mergeCloudConfig,
  SAFEGUARDS,
  type Scenario,
  updateVariables,
} from "../../../sim/scenario/index.js";
import { blames, claimOf, type Problem } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import { readSafeguard } from "../../files/input/index.js";
import { suspectsOf, without } from "./suspects.js";

/** A run with one thing changed. */
export interface Alternative {
  /** What is changed, in short. */
  readonly name: string;
  /** The options of `orrery run` that change it; empty if it takes a change of the scenario. */
  readonly options: readonly string[];
  /** What the change means, in words. */
  readonly about: string;
  readonly origin: Required<RunOrigin>;
}

/** Safeguards that are tried, as `--safeguard` has them. */
const TRIED = [
  "reboot_health_gate",
  "quorum_gate",
  "mark_good_gate",
  "remove_before_add",
  "pre_vote",
  "check_quorum",
  "max_reboots=1",
  "fleet_profile=fixed",
  "update_profile=fixed",
];

/** Suspects that are left out, one at a time. */
const LEFT_OUT_MAX = 12;

/** All runs that differ in one thing: the scenario's own counterfactual, a safeguard, a lock, or a suspect before the problem. */
export function alternativesOf(
  origin: Required<RunOrigin>,
  timeline: Timeline,
  problem: Problem,
): readonly Alternative[] {
  const { scenario } = origin;
  const other = counterfactual(scenario);
  const about = scenario.counterfactual?.about || "the scenario's counterfactual";
  const name = "--counterfactual";
  const own =
    other === null
      ? []
      : [{ name, options: [name], about, origin: { ...origin, scenario: other } }];
  return [
    ...own,
    ...withoutSuspects(origin, timeline, problem),
    ...withLock(origin),
    ...TRIED.flatMap(safeguard(origin)),
  ];
}

function safeguard(origin: Required<RunOrigin>): (text: string) => readonly Alternative[] {
  return (text) => {
    const { scenario } = origin;
    const change = readSafeguard(text);
    if (!change.ok) throw new RangeError(`no safeguard ${text}`);
    const safeguards = { ...scenario.safeguards, ...change.value };
    if (JSON.stringify(safeguards) === JSON.stringify(scenario.safeguards)) return [];
    const [, about = text] =
      Object.entries<string>(SAFEGUARDS).find(([key]) => text.startsWith(key)) ?? [];
    const safe: Scenario = { ...scenario, safeguards };
    const options = ["--safeguard", text];
    return [{ name: options.join(" "), options, about, origin: { ...origin, scenario: safe } }];
  };
}

/** Without those that the log leads to, then the last ones before the end of the problem; in their order. */
function withoutSuspects(
  origin: Required<RunOrigin>,
  timeline: Timeline,
  problem: Problem,
): readonly Alternative[] {
  const { why } = claimOf(timeline, problem);
  const before = suspectsOf(origin, timeline).filter(({ at }) => at <= (problem.to ?? at));
  const chosen = [...before, ...before.filter((one) => blames(why, one))].reverse();
  const kept = [...new Set(chosen)].slice(0, LEFT_OUT_MAX);
  return before
    .filter((suspect) => kept.includes(suspect))
    .map((suspect): Alternative => {
      const other = without(origin, [suspect]);
      const fault = origin.plan.faults.find((one) => suspect.parts.includes(one));
      const ids = other.plan.faults.map(({ id }) => id).join(",") || "none";
      return fault === undefined
        ? { name: `without ${suspect.name}`, options: [], about: suspect.about, origin: other }
        : {
            name: `without fault #${fault.id}`,
            options: ["--faults", ids],
            about: `${suspect.about} at ${formatTime(fault.at)}`,
            origin: other,
          };
    });
}

const REBOOTS_AT_ONCE = /reboot[-_]strategy["']?:\s*["']?reboot\b/;

/** Without a strategy in update.conf, Flatcar reboots at once too. */
function rebootsAtOnce({ cloudConfig, ignition, osFamily }: HostSpec): boolean {
  if (/reboot[-_]strategy/.test(cloudConfig)) return REBOOTS_AT_ONCE.test(cloudConfig);
  if (ignition === undefined || osFamily !== "flatcar") return false;
  return (updateVariables(ignition).get("REBOOT_STRATEGY") ?? "reboot") === "reboot";
}

/** Hosts that reboot as soon as they have an update take locksmith's lock; alone, and with each gate of the lock. */
function withLock(origin: Required<RunOrigin>): readonly Alternative[] {
  const { scenario } = origin;
  if (!scenario.hosts.some(rebootsAtOnce)) return [];
  const lock = "#cloud-config\ncoreos: { update: { reboot-strategy: etcd-lock } }\n";
  const hosts = scenario.hosts.map((host) =>
    rebootsAtOnce(host) ? { ...host, cloudConfig: mergeCloudConfig(host.cloudConfig, lock) } : host,
  );
  const locked = { ...origin, scenario: { ...scenario, hosts } };
  const name = "reboot-strategy: etcd-lock";
  const gated = ["reboot_health_gate", "quorum_gate"].flatMap(safeguard(locked));
  return [
    { name, options: [], about: "a host takes the reboot lock before it reboots", origin: locked },
    ...gated.map((gate) => ({ ...gate, name: `etcd-lock and ${gate.name}`, options: [] })),
  ];
}
