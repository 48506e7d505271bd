/** A dependency is a host whose code the user does not own, such as the database behind an application. */
import type { Scenario } from "./scenario.js";

/** These look for mistakes in a program's own code. The sweep takes its hosts from them too. */
const AT_CALLS: readonly string[] = ["kill-at-call", "crash-at-call"];

/** Keeps the default faults at calls away from the dependencies. A user's own budget stays as it is. */
export function sparingDependencies(scenario: Scenario): Scenario {
  const { faults, hosts } = scenario;
  const spared = dependenciesOf(scenario);
  if (spared.length === 0 || faults.kind !== "budget" || !faults.budget.optional) return scenario;
  const isOwn = (index: number): boolean => !spared.includes(hosts[index]?.name ?? "");
  const allowances = faults.budget.allowances.map((each) =>
    AT_CALLS.includes(each.kind) ? { ...each, hosts: each.hosts.filter(isOwn) } : each,
  );
  return { ...scenario, faults: { ...faults, budget: { ...faults.budget, allowances } } };
}

/** The hosts whose code is not the user's. */
export const dependenciesOf = ({
  dependencies,
  procfile,
}: Pick<Scenario, "dependencies" | "procfile">): readonly string[] =>
  dependencies ?? procfile?.dependencies ?? [];

/** The hosts of the containers whose completion another one waits for. */
export const jobsOf = (
  procfile: Pick<NonNullable<Scenario["procfile"]>, "services"> | undefined,
): string[] =>
  (procfile?.services ?? [])
    .flatMap(({ needs }) => needs)
    .filter(({ condition }) => condition === "service_completed_successfully")
    .map(({ host }) => host);
