import type { Micros } from "../../core/kernel/index.js";
import { faultSentence, fieldsOf, formatTime } from "../../core/view/index.js";
import type { RunOrigin } from "../../sim/campaign/index.js";
import {
  counterfactual,
  type HostSpec,
  mergeCloudConfig,
  SAFEGUARDS,
  type Scenario,
  updateVariables,
} from "../../sim/scenario/index.js";
import { type Problem, storyOf } from "../../viz/incident/index.js";
import { facts, phraseOf, type Timeline } from "../../viz/timeline/index.js";
import { readSafeguard } from "../input/index.js";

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

/** Faults and actions that are left out, one at a time. */
const LEFT_OUT_MAX = 6;

/** Those at the time of the root cause's evidence, then the last ones before the end of the problem; in their order. */
function suspects<Event extends { readonly at: Micros }>(
  events: readonly Event[],
  timeline: Timeline,
  problem: Problem,
): readonly Event[] {
  const { store } = timeline;
  const times = storyOf(timeline, problem).rootCause.evidence.map(({ seq }) =>
    store.at(store.indexOfSeq(seq)),
  );
  const before = events.filter(({ at }) => problem.to === null || at <= problem.to);
  const chosen = [...before, ...before.filter(({ at }) => times.includes(at))].reverse();
  const kept = new Set([...new Set(chosen)].slice(0, LEFT_OUT_MAX));
  return before.filter((event) => kept.has(event));
}

/** All runs that differ in one thing: the scenario's own counterfactual, a safeguard, a lock, or a fault or action before the problem. */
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
    ...withoutFaults(origin, timeline, problem),
    ...withoutActions(origin, timeline, problem),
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

function withoutFaults(
  origin: Required<RunOrigin>,
  timeline: Timeline,
  problem: Problem,
): readonly Alternative[] {
  const { faults } = origin.plan;
  return suspects(faults, timeline, problem).map((fault): Alternative => {
    const others = faults.filter(({ id }) => id !== fault.id);
    const ids = others.length === 0 ? "none" : others.map(({ id }) => id).join(",");
    return {
      name: `without fault #${fault.id}`,
      options: ["--faults", ids],
      about: `${faultSentence(fieldsOf(fault), timeline.names)} at ${formatTime(fault.at)}`,
      origin: { ...origin, plan: { faults: others } },
    };
  });
}

/** Actions that only repair, or start what should run. Without them a unit could not be down, which proves nothing. */
const CONSTRUCTIVE = /^(?:mark|heal|power-on|logout|fleet-(?:submit|load|start))$/;

function withoutActions(
  origin: Required<RunOrigin>,
  timeline: Timeline,
  problem: Problem,
): readonly Alternative[] {
  const { scenario } = origin;
  const entries = scenario.timeline.filter(({ action }) => !CONSTRUCTIVE.test(action.kind));
  const done = [...facts(timeline, ["operator.action"])];
  return suspects(entries, timeline, problem).map((entry): Alternative => {
    const isLike = (at: Micros, kind: unknown) => at === entry.at && kind === entry.action.kind;
    const position = entries.filter(({ at, action }) => isLike(at, action.kind)).indexOf(entry);
    const fact = done.filter(({ at, data }) => isLike(at, data.do))[position];
    const name = `without ${entry.action.kind} at ${formatTime(entry.at).replace(/\.000$/, "")}`;
    const rest = scenario.timeline.filter((other) => other !== entry);
    const about = fact === undefined ? name : phraseOf(timeline, fact);
    return {
      name,
      options: [],
      about,
      origin: { ...origin, scenario: { ...scenario, timeline: rest } },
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
