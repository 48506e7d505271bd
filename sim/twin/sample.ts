import { type HostLook, preview, type RolloutConfig } from "../../core/rollout/index.js";

/** The part of many hosts that a rehearsal has time for. */
export interface Sample {
  readonly looks: readonly HostLook[];
  readonly config: RolloutConfig;
  /** The same with one host in place of the first wave, and with that wave's soak time. */
  readonly soaking: RolloutConfig;
  /** The number of all hosts that need the release. */
  readonly waiting: number;
}

/** Real time that a few runs take, by the square of the number of hosts: each step of the controller looks at all. */
const COST_MS = 4;

/** Without a budget of time, more hosts than this are sampled. */
const HOSTS_MAX = 35;

/** A sample has so many hosts that need the release and are no members, or twice as many as may update at once. */
const OTHERS_MIN = 6;

/**
 * Returns a sample if there is no time for all hosts, else null. It has every host that may decide how the rollout goes:
 * members of etcd, and hosts that are silent, have failed or are being updated. Waves, groups, periods and windows are left
 * out, because their shares would mean other hosts.
 */
export function sampleOf(
  looks: readonly HostLook[],
  config: RolloutConfig,
  budgetMs = HOSTS_MAX ** 2 * COST_MS,
): Sample | null {
  if (looks.length ** 2 * COST_MS <= budgetMs) return null;
  const { hosts } = preview(looks, { ...config, rehearsed: [] });
  const standings = new Map(hosts.map(({ host, standing }) => [host, standing]));
  let room = Math.max(OTHERS_MIN, 2 * config.policy.maxReboots);
  const some = looks.filter(({ reading: { name, status } }) => {
    const standing = standings.get(name);
    if (status?.etcd != null || !["todo", "done", "left"].includes(standing ?? "")) return true;
    return standing === "todo" && room-- > 0;
  });
  if (room >= 0) return null;
  const unlimited = { waves: [], throttle: null, maxPerPeriod: null, window: null };
  const { groups: _, soak, ...policy } = config.policy;
  const part = {
    ...config,
    hosts: some.map(({ reading }) => reading.name),
    policy: { ...policy, ...unlimited },
  };
  const [first = 0, second] = policy.waves.map(({ at }) => at).sort((left, right) => left - right);
  const firstSoak = soak ?? (second === undefined ? undefined : second - first);
  return {
    looks: some,
    config: part,
    soaking:
      firstSoak === undefined ? part : { ...part, policy: { ...part.policy, soak: firstSoak } },
    waiting: hosts.filter(({ standing }) => standing === "todo" || standing === "updating").length,
  };
}
