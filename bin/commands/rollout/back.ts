import {
  type HostLook,
  keptSlot,
  type RolloutConfig,
  wayBackOf,
} from "../../../core/operate/rollout/index.js";
import { refuse } from "../../flags/live.js";

/** Options that are about an installation. */
const REFUSED = {
  image: "--image",
  retry: "--retry",
  allowDowngrade: "--allow-downgrade",
  durations: "--durations",
} as const;

type BackFlags = { readonly back?: boolean; readonly to?: string } & {
  readonly [Key in keyof typeof REFUSED]?: unknown;
};

/** @throws FlagError if `--back` or `--allow-downgrade` doesn't go with the other options */
export function checkBack(flags: BackFlags): void {
  for (const key of flags.back ? (Object.keys(REFUSED) as (keyof typeof REFUSED)[]) : []) {
    if (flags[key] === undefined) continue;
    refuse(
      "E_FLAG",
      REFUSED[key],
      "--back",
      "a release to install",
      "Remove it: hosts boot the slots that they have kept",
    );
  }
  if (flags.allowDowngrade && flags.to === undefined) {
    refuse("E_FLAG", "--allow-downgrade", "no --to", "the release to install", "Add --to");
  }
}

/**
 * Finds the release that `--back` takes back. A `--to` in `config` must be what the kept slots have.
 *
 * @throws FlagError
 */
export function wayBack(config: RolloutConfig, looks: readonly HostLook[]): RolloutConfig {
  const chosen = wayBackOf(config, looks);
  const { version } = chosen;
  if (version === "") {
    const advice = "Install an older release with --to, --image and --allow-downgrade";
    return refuse(
      "E_FLAG",
      "--back",
      "no host that has kept an older release",
      "a slot to boot",
      advice,
    );
  }
  for (const { reading, note } of config.version === "" ? [] : looks) {
    const kept = reading.status?.version === version ? keptSlot(reading.status, note) : undefined;
    if (kept === undefined || kept.version === config.version) continue;
    const found = `that ${reading.name} has kept ${kept.version ?? "a slot that doesn't say its version"}`;
    refuse("E_FLAG", "--to", found, config.version, "Leave --to out to boot that slot");
  }
  return chosen;
}
