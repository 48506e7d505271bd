/**
 * Unit files and unit names as fleet reads them, which differs from systemd. The parser is that of
 * go-systemd, and only the [X-Fleet] section has a meaning here.
 *
 * ```ts
 * const parsed = parseUnit("[X-Fleet]\nMachineMetadata=region=eu\n");
 * if (parsed.ok) requirements("web.service", parsed.unit).metadata; // [{ key: "region", … }]
 * ```
 *
 * `validateUnitName` and `validateOptions` return the error messages of fleet's API. A file's `hash`
 * identifies it in the registry. Texts are byte strings, because Go counts and compares bytes.
 */

export { globMatches } from "./glob.js";
export {
  isGlobalUnit,
  type MetadataRequirement,
  type Requirements,
  requirements,
  unknownRequirements,
  validateOptions,
} from "./requirements.js";
export {
  hasSection,
  parseUnit,
  parseUnitBytes,
  type UnitFile,
  unitContents,
  unitFromOptions,
  unitText,
} from "./unit-file.js";
export type { UnitOption } from "./unit-lexer.js";
export {
  isTemplate,
  recognizedUnitType,
  unitNameInfo,
  validateUnitName,
  withServiceSuffix,
} from "./unit-name.js";
