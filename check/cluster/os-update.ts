import { MINUTE, type Micros, SECOND } from "../../core/kernel/index.js";
import { readDuration, writeDuration } from "../../sim/scenario/index.js";
import type { Additions } from "./additions.js";
import { BRIEF_OUTAGES, defaultFaults } from "./default-faults.js";
import type { ClusterOptions } from "./options.js";
import { groupOf } from "./programs.js";

/** The OS version with which the hosts begin. */
export const HOST_VERSION = "1000.0.0";
export const BUTANE_HOST_VERSION = "4230.2.0";

/**
 * The hosts' checks for updates are spread over this time for each host, of which a reboot holds the lock for about 8 s. If all
 * asked at once, they would wait in step, and locksmith doubles its pause up to 5 minutes for each host.
 */
const SPREAD_PER_HOST: Micros = 12 * SECOND;

/** From a host's check to the end of its reboot, with a release of the default size and a free lock. */
const INSTALLATION: Micros = 40 * SECOND;

/** Lets a host find the lock taken four times, after which locksmith has waited 10 + 20 + 40 + 80 s. */
const WAITING: Micros = 150 * SECOND;

/** Time after the last action of the timeline. */
const AFTERMATH: Micros = MINUTE;

/** The shortest fault of each default kind fits in here. */
const FAULTS_MIN: Micros = 10 * SECOND;

/**
 * Returns the options with all that a `publish` needs: the release, the update service, reboots under the lock, a run that
 * is long enough, and faults during the update. The user's own keys win.
 *
 * Returns null without a `publish`, and for a call that has its own service and releases, because saved seeds must repeat.
 *
 * @throws TypeError if the hosts cannot have the reboot lock
 */
export function withImpliedUpdate(
  options: ClusterOptions,
  additions: Additions,
): ClusterOptions | null {
  if (options.scenario !== undefined || additions.rollout !== undefined) return null;
  const entries = [
    ...(Array.isArray(options.timeline) ? options.timeline : []),
    ...additions.timeline.map(({ at, action }) => ({ at, ...action })),
  ].map((entry) => ({ ...entry, time: readDuration(String(entry?.at)) ?? 0 }));
  const published = entries.filter((entry) => entry.do === "publish");
  if (published.length === 0) return null;
  const { releases = [], butane, etcd, reboot } = options;
  const { programs, units, daemons = [] } = additions;
  const installedVersion = butane === undefined ? HOST_VERSION : BUTANE_HOST_VERSION;
  const known = [installedVersion, ...releases.map(({ version }) => version)];
  const missing = [...new Set(published.map(({ version }) => version))].filter(
    (version) => !known.includes(version),
  );
  if (options.update !== undefined && missing.length === 0) return null;
  if (etcd === false && reboot?.strategy === undefined) {
    throw new TypeError(
      'cluster: publish reboots hosts under a lock in etcd, but there is no etcd; use rollout(), or give the option reboot: { strategy: "reboot" }',
    );
  }

  const copies = [
    ...programs.map(({ host, copies = 3 }) => (host === undefined ? copies : 1)),
    ...daemons.map(({ copies = 3 }) => copies),
  ];
  const hosts = copies.reduce(
    (sum, count) => sum + count,
    etcd === false ? 0 : (options.hosts ?? 3),
  );
  // A wrong number of hosts is reported later.
  const spread = Math.max(1, Math.floor(hosts) || 1) * SPREAD_PER_HOST;
  const times = published.map(({ time }) => time);
  const installed = Math.max(...times) + spread + INSTALLATION;
  const end = Math.max(installed + WAITING, ...entries.map(({ time }) => time + AFTERMATH));
  const duration = options.duration ?? writeDuration(end);
  const from = Math.min(...times);
  // The last quarter of a run stays calm, as without an update.
  const until = Math.min(installed, Math.floor(0.75 * (readDuration(String(duration)) ?? 0)));
  const hasDefaultFaults = (options.faults ?? "default") === "default" && programs.length === 0;
  const unitNames = [...Object.keys(options.units ?? {}), ...units.map(({ name }) => name)];
  return {
    ...options,
    duration,
    releases: [...releases, ...missing.map((version) => ({ version }))],
    update: {
      version: installedVersion,
      first_check: "5s..10s",
      check_every: `5s..${writeDuration(spread)}`,
      ...options.update,
    },
    // A Butane config says itself how its hosts reboot.
    ...(butane === undefined && {
      reboot: { ...reboot, strategy: reboot?.strategy ?? "etcd-lock" },
    }),
    ...(hasDefaultFaults &&
      until - from >= FAULTS_MIN && {
        faults: defaultFaults(from, until, unitNames, BRIEF_OUTAGES),
      }),
  };
}

/** Additions to the cloud-configs of the hosts of programs, which have no etcd of their own in which to take the lock. */
export function lockEndpoints({ programs }: Additions, members: number): Record<string, string> {
  const endpoint = Array.from({ length: members }, (_, i) => `http://10.0.0.${i + 1}:2379`).join();
  const text = `#cloud-config\n${JSON.stringify({ coreos: { locksmith: { endpoint } } })}\n`;
  return Object.fromEntries(programs.map((program) => [groupOf(program), text]));
}
