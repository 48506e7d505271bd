/** What a scenario asks about, and its simulated hosts have lacked. */
import { nameMatches } from "../../core/kernel/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import type { Zero } from "./zeros.js";

interface Lacks {
  /** The units in expectations that were never active. */
  readonly unseenUnits: readonly string[];
  readonly standIns: Iterable<string>;
}

export function modelZeros(scenario: Scenario, { unseenUnits, standIns }: Lacks): Zero[] {
  const names = unseenUnits.length === 0 ? [] : namesBesideExpectations(scenario);
  // A scenario may want a unit of its own to stay inactive. Any other name is probably misspelt.
  const isOwn = (unit: string): boolean =>
    names.some((name) => nameMatches(unit, name) || name === unit.replace(/@[^.]*\./, "@."));
  return [
    ...unseenUnits.map((unit) => ({
      name: unit,
      text: `an expectation is about ${unit}, which no host had in any run; check its spelling`,
      isOpen: !isOwn(unit),
    })),
    ...[...standIns].map((text) => ({
      name: "stand-ins",
      text: `the cluster's health is unknown, because ${text}; give the scenario the real program or image`,
      isOpen: true,
    })),
  ];
}

/** Units come from unit files, cloud-configs, Ignition and commands, so all texts of the scenario are searched. */
function namesBesideExpectations(scenario: Scenario): string[] {
  const isOfExpectations = (key: string): boolean => ["expect", "allowUntested"].includes(key);
  const text = JSON.stringify(scenario, (key, value) =>
    isOfExpectations(key) ? undefined : value,
  );
  const words = text.replaceAll("\\n", " ").match(/[\w@:.-]+/g) ?? [];
  // A quadlet gives its name to a service.
  return words.map((word) => word.replace(/\.(?:container|kube)$/, ".service"));
}
