import { parseUnitName, type UnitName } from "./names.js";
import { expandSpecifiers } from "./specifiers.js";

/** The valid unit names in a value such as that of After=, with the specifiers of `unit` expanded. */
export function unitNamesIn(value: string, unit: UnitName): readonly string[] {
  const context = { hostname: "", machineId: "", bootId: "" };
  return value.split(/\s+/).flatMap((word) => {
    const name = expandSpecifiers(word, unit, context);
    return name === null || parseUnitName(name) === null ? [] : [name];
  });
}
