import type { ScenarioSource } from "../../../check/search/index.js";
import {
  counterfactual,
  parseScenario,
  readBeside,
  readText,
  type Scenario,
  variantOf,
  withRulesAndDate,
} from "../../../sim/scenario/index.js";
import type { ScenarioFlags } from "../../flags/scenario-options.js";
import { findScenario } from "../../input/scenarios.js";
import { accept } from "../../terminal/refuse.js";

/** A scenario's file, whose text can be changed and read again with the same options. */
export interface ScenarioFile extends ScenarioSource {
  /** Files that the text read last includes, by their paths from the scenario's folder. */
  readonly included: ReadonlyMap<string, Uint8Array>;
}

/**
 * Opens the file of a scenario.
 *
 * @param argument - a path, or the name of a scenario that comes with the package
 * @param opened - the scenario with the options applied
 */
export function sourceOf(
  argument: string,
  flags: Pick<ScenarioFlags, "counterfactual" | "variant">,
  opened: Scenario,
): ScenarioFile {
  const { safeguards, bugs, skipInvariants, quietTime, fileSystem, spins, date } = opened;
  const changes = { safeguards, bugs, skipInvariants, quietTime, fileSystem, spins };
  const file = accept(findScenario(argument));
  const included = new Map<string, Uint8Array>();
  const readFile = readBeside(file);
  return {
    text: accept(readText(file)),
    included,
    read(text) {
      included.clear();
      const parsed = parseScenario(text, {
        file,
        readFile(path) {
          const read = readFile(path);
          if (read.ok) included.set(path, read.bytes);
          return read;
        },
      });
      const chosen = parsed.ok ? choose(parsed.value, flags) : null;
      return chosen && { ...withRulesAndDate(chosen, date), ...changes };
    },
  };
}

function choose(
  scenario: Scenario,
  { counterfactual: other, variant }: Pick<ScenarioFlags, "counterfactual" | "variant">,
): Scenario | null {
  if (variant !== undefined) return variantOf(scenario, variant);
  return other === true ? counterfactual(scenario) : scenario;
}
