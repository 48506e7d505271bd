import type { HostLook, RolloutConfig } from "../../../core/operate/rollout/index.js";

/**
 * Leaves out the hosts that don't answer, as `--only` would. The operator must have accepted that, because such a host may be a
 * canary that the release has killed.
 *
 * @param looks - of the hosts that may be changed
 */
export function withoutUnreachable(
  config: RolloutConfig,
  looks: readonly HostLook[],
): RolloutConfig {
  // A driver that was killed may have left a host in its reboot, and that update must be finished.
  if (looks.some(({ claim }) => claim !== null)) return config;
  const unreachable = looks.flatMap(({ reading }) => (reading.status === null ? reading.name : []));
  if (unreachable.length === 0) return config;
  return { ...config, observed: [...(config.observed ?? []), ...unreachable], unreachable };
}
