/** The hosts that a sweep strikes, and the plans of its runs. */
import type { Micros } from "../../../core/kernel/index.js";
import {
  distinctRolesOf,
  type FaultPlan,
  faultPlan,
  type Scenario,
  whyNoFurtherFaults,
} from "../../../sim/scenario/index.js";
import type { SweptKind } from "./points.js";

/** One point by its number, or those of a batch. */
type Aim =
  | { readonly point: number }
  | { readonly points: readonly string[]; readonly times: number; readonly duration: Micros };

export interface Target {
  readonly host: string;
  /** When its faults begin. */
  readonly from: Micros;
  /** @param fail - whether the call fails before a later power loss */
  planOf(kind: SweptKind, aim: Aim, fail?: boolean): FaultPlan;
}

/** Null if a search sweeps the file calls of some server. */
export function whyNoSweep(scenario: Scenario): string | null {
  const reason = whyNoFurtherFaults(scenario);
  if (reason !== null || targetsOf(scenario).length > 0) return reason;
  const stuck = distinctRolesOf(scenario).find(
    ({ kind, restarts }) => kind === "application" && !restarts,
  );
  return stuck
    ? `${stuck.unit} has no Restart=, and would stay down after a kill`
    : "no server gets faults at its calls";
}

/** The first copy of each application and program, in the order of the hosts. Empty if {@link whyNoSweep} has a reason. */
export function targetsOf(scenario: Scenario): Target[] {
  const { faults, hosts } = scenario;
  if (faults.kind === "plan" || whyNoFurtherFaults(scenario) !== null) return [];
  const { allowances, from, until } = faults.budget;
  const allowance = allowances.find(({ kind }) => kind === "crash-at-call");
  const own = distinctRolesOf(scenario).filter(
    ({ kind, restarts }) => restarts && (kind === "application" || kind === "program"),
  );
  const places = hosts
    .filter(({ index }) => allowance?.hosts.includes(index))
    .flatMap(({ name, index }) =>
      own
        .filter(({ host }) => host === name)
        .map(({ unit }) => ({ name, index, unit: unit.replace(/\*?$/, "*") })),
    );
  return places.map(({ name, index, unit }): Target => {
    // The restart lets the calls of a recovery count.
    const fault = {
      id: 0,
      at: from,
      duration: until - from,
      host: index,
      unit,
      restart: true,
      call: "",
      visit: 1,
      times: 1,
      draw: 0,
    };
    return {
      host: name,
      from,
      planOf: (kind, aim, fail = false) =>
        faultPlan([
          kind === "crash-after-call"
            ? { ...fault, kind, ...aim, fail }
            : { ...fault, kind, ...aim },
        ]),
    };
  });
}
