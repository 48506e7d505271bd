import { faultSentence, fieldsOf, formatTime } from "../../../core/view/index.js";
import type { RunOrigin } from "../../../sim/campaign/index.js";
import { counterfactual, SAFEGUARDS, type Scenario } from "../../../sim/scenario/index.js";
import type { Problem } from "../../../viz/incident/index.js";
import type { Timeline } from "../../../viz/timeline/index.js";
import { withSafeguard } from "../shared.js";

/** A run with one thing changed. */
export interface Alternative {
  /** What is changed, in short. */
  readonly name: string;
  /** The options of `orrery run` that change it. */
  readonly options: readonly string[];
  /** What the change means, in words. */
  readonly about: string;
  readonly origin: Required<RunOrigin>;
}

/** Safeguards that are tried, as `--safeguard` has them. */
const TRIED = [
  ...["reboot_health_gate", "quorum_gate", "mark_good_gate", "remove_before_add"],
  ...["pre_vote", "check_quorum", "max_reboots=1", "fleet_profile=fixed", "update_profile=fixed"],
];

/** Faults that are left out, one at a time: the last ones before the problem. */
const FAULTS_MAX = 6;

/** All runs that differ in one thing: the scenario's own counterfactual, a safeguard, or a fault before the problem. */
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
  return [...own, ...TRIED.flatMap(safeguard(origin)), ...withoutFaults(origin, timeline, problem)];
}

function safeguard(origin: Required<RunOrigin>): (text: string) => readonly Alternative[] {
  return (text) => {
    const { scenario } = origin;
    const safeguards = withSafeguard(scenario.safeguards, text);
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
  { to }: Problem,
): readonly Alternative[] {
  const { faults } = origin.plan;
  const before = faults.filter(({ at }) => to === null || at <= to).slice(-FAULTS_MAX);
  return before.map((fault): Alternative => {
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
