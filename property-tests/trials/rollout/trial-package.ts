import type { Package } from "../../../core/update/index.js";

/** A package for trials, whose ID is its version. */
export function trialPackage(version: string): Package {
  return {
    id: version,
    version,
    urls: ["http://update.invalid/"],
    filename: "update.gz",
    sizeBytes: 1,
    sha256: "",
    disablePayloadBackoff: true,
    channelsBlacklist: [],
  };
}
