import { afterFirstRun, withNativeAddons } from "../../../check/programs/index.js";
import { headerOf } from "../../../check/report/index.js";
import type { LogHeader } from "../../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import { drawFaultPlan } from "../../../sim/faults/index.js";
import {
  type Broken,
  judge,
  type Property,
  type RunOrigin,
  runWatched,
} from "../../../sim/runs/index.js";
import { type Scenario, withSpins } from "../../../sim/scenario/index.js";
import { SharedActs } from "../../../sim/simulation/index.js";

interface Prepared {
  readonly origin: RunOrigin;
  readonly header: LogHeader;
  /** With these, the run that is logged need not execute the programs again. */
  readonly acts?: SharedActs;
  /** Why the servers don't work even without faults. It takes the place of the run's own violation. */
  readonly unfit?: Broken;
}

/** The header of a log names a violated property of programs, so their run is judged first. That also finds the loops in which they must yield, and the addons that need the native engine. */
export async function prepare(
  origin: RunOrigin,
  properties: readonly Property[] | null,
): Promise<Prepared> {
  if (properties === null || origin.scenario.programs === undefined)
    return { origin, header: headerOf(origin, null) };
  const acts = new SharedActs();
  const { broken } = runWatched({ ...origin, acts }, properties);
  if (diallerOfApiIn(acts) !== undefined) return { origin, header: headerOf(origin, null), acts };
  const spins = acts.taken.flatMap(([, , act]) =>
    act.kind === "fact" && act.fact === "program.spun" ? textOf(fieldsOf(act.data), "place") : [],
  );
  const scenario = withSpins(origin.scenario, spins) ?? (await afterStoppedAddon(origin, acts));
  if (scenario !== null) return prepare({ ...origin, scenario }, properties);
  const hasServed = acts.taken.some(
    ([, , act]) => act.kind === "fact" && act.fact === "program.confirmed",
  );
  const blamed = broken && afterFirstRun(origin, broken, hasServed);
  return {
    origin,
    header: headerOf(origin, blamed),
    acts,
    ...(blamed?.needsNoFault && { unfit: blamed }),
  };
}

async function afterStoppedAddon(origin: RunOrigin, acts: SharedActs): Promise<Scenario | null> {
  const isStopped = acts.taken.some(
    ([, , act]) =>
      act.kind === "fact" && act.fact === "program.addon" && fieldsOf(act.data).isStopped,
  );
  if (!isStopped) return null;
  // A verdict says which program has asked for the addon.
  const { scenario, seed, plan = drawFaultPlan(scenario, seed) } = origin;
  const { tested } = judge({ ...origin, plan }, false, { ends: "failure" });
  return withNativeAddons(scenario, tested?.programs ?? []);
}

/** The workload that has dialled the API of Kubernetes in a run without it. */
export function diallerOfApiIn({ taken }: SharedActs): string | undefined {
  return taken.flatMap(([, , act]) =>
    act.kind === "fact" && act.fact === "api.missed" ? textOf(fieldsOf(act.data), "workload") : [],
  )[0];
}
