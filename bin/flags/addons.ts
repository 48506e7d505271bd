import type { Options } from "./options.js";

/** A warning in the report would come after the harm. */
export function warnOfAllowedAddons({ realAddons }: Pick<Options, "realAddons">): void {
  if (realAddons)
    console.error("warning: with --real-addons, an addon of Node uses your real files and servers");
}
