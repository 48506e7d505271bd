import type { Options } from "./options.js";

/** A warning in the report would come after the harm. */
export function warnOfAllowedAddons({ allowUntested = [] }: Pick<Options, "allowUntested">): void {
  if (allowUntested.includes("addons"))
    console.error(
      "warning: with --allow-untested addons, an addon of Node uses your real files and servers",
    );
}
