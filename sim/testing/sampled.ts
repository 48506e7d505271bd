import { readdirSync } from "node:fs";

export { sampled } from "../../core/kernel/testing/sample.js";

/** The names of the scenarios in a folder. */
export function scenariosIn(folder: string): readonly string[] {
  return readdirSync(folder).filter((name) => name.endsWith(".yaml"));
}
