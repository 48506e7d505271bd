import type { UnseenUnits } from "../../../core/host/index.js";
import { type FirstBoot, UNITS } from "../../../core/models/ignition/index.js";
import { nearest } from "../yaml/issues.js";

/** Adds the assumed units to a first boot. They are part of the scenario in a log, so older logs repeat without them. */
export function withAssumedUnits(firstBoot: FirstBoot, { assumed }: UnseenUnits): FirstBoot {
  if (assumed.length === 0) return firstBoot;
  const files = { ...firstBoot.files };
  // A remote unit file would hide its stand-in.
  for (const { name } of assumed) delete files[`${UNITS}/${name}`];
  return { ...firstBoot, files, assumedUnits: assumed };
}

/** A use of a unit that nothing installs, in words. */
type MissingUnit = UnseenUnits["missing"][number] & {
  /** Whether it is more likely a mistake than a unit of the image that Orrery doesn't know. */
  readonly isSuspect: boolean;
  readonly found: string;
  readonly advice: string;
};

/** Puts the missing units into the words that lint and runs share. */
export function missingUnits({ missing, known }: UnseenUnits): MissingUnit[] {
  return missing.map((use) => {
    // The suffix would make short names look alike.
    const suffix = use.name.slice(use.name.lastIndexOf("."));
    const stem = (name: string) => name.slice(0, -suffix.length);
    const meant = nearest(stem(use.name), known.filter((name) => name.endsWith(suffix)).map(stem));
    return {
      ...use,
      isSuspect: use.isSure || meant !== null,
      found: `${use.name}, which the config neither writes nor installs, and which is no known unit of the image`,
      advice:
        meant === null
          ? "Add its contents, or the extension or package that has it."
          : `Did you mean ${meant}${suffix}?`,
    };
  });
}
