/** The hosts that a sweep strikes, and the plans of its runs. */
import type { Micros } from "../../../../core/kernel/index.js";
import { type FaultPlan, faultPlan, type Scenario } from "../../../scenario/index.js";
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

/** The first copy of each program, and each line of a Procfile. A user's own budget has none, because it names all faults that must be survived. */
export function targetsOf({ faults, hosts, rehearsal }: Scenario): Target[] {
  if (faults.kind === "plan" || rehearsal !== undefined) return [];
  const { optional, swarm, allowances, from, until } = faults.budget;
  const allowance = allowances.find(({ kind }) => kind === "crash-at-call");
  if (optional !== true || swarm !== true || allowance === undefined) return [];
  const own = hosts.filter(({ index }) => allowance.hosts.includes(index));
  const firsts = own.filter((host) => own.find(({ group }) => group === host.group) === host);
  return firsts.flatMap(({ name, index, group }): Target | [] => {
    const unit = [`${group}.service*`, "server.service*"].find((glob) =>
      allowance.units.includes(glob),
    );
    if (unit === undefined) return [];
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
