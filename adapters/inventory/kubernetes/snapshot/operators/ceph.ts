import type { CephRecovery } from "../../../../../core/models/kubernetes/index.js";
import type { Field } from "../../../field.js";
import type { DraftedPod } from "../drafts.js";
import { conditionOf, namespaceIn } from "../values.js";

const OSD = "rook-ceph-osd";
const MONITOR = "rook-ceph-mon";

/** The checks of Ceph's `doc/rados/operations/health-checks.rst` which say that data lacks a copy, or cannot get it back. */
const LACKS_COPIES =
  /^(?:PG_(?:AVAILABILITY|DEGRADED|DAMAGED|RECOVERY_FULL|BACKFILL_FULL)|OBJECT_UNFOUND|OSD_(?:\w+_)?DOWN)$/;

/** Checks that leave every copy in place, such as old crashes. A name that ends with `_` is a prefix. */
const HARMLESS =
  `RECENT_CRASH RECENT_MGR_MODULE_CRASH AUTH_INSECURE_ TELEMETRY_CHANGED DASHBOARD_DEBUG DAEMON_OLD_VERSION OSD_UPGRADE_FINISHED
  MON_CLOCK_SKEW MON_DISK_LOW MON_DISK_BIG MON_MSGR2_NOT_ENABLED MGR_MODULE_ BLUEFS_SPILLOVER BLUESTORE_LEGACY_STATFS
  BLUESTORE_NO_PER_ BLUESTORE_FRAGMENTATION BLUESTORE_FREE_FRAGMENTATION BLUESTORE_SLOW_OP_ALERT BLUESTORE_SPURIOUS_READ_ERRORS
  DEVICE_HEALTH SLOW_OPS OSD_SLOW_PING_TIME_ OSD_NEARFULL OSD_TOO_MANY_REPAIRS OBJECT_MISPLACED LARGE_OMAP_OBJECTS
  PG_NOT_SCRUBBED PG_NOT_DEEP_SCRUBBED PG_SLOW_SNAP_TRIMMING TOO_FEW_PGS TOO_MANY_PGS SMALLER_PGP_NUM MANY_OBJECTS_PER_PG
  POOL_APP_NOT_ENABLED POOL_NEARFULL POOL_NEAR_FULL POOL_TOO_ POOL_PG_NUM_ POOL_TARGET_ POOL_HAS_TARGET_ MDS_CLIENT_
  MDS_CACHE_OVERSIZED MDS_SLOW_ MDS_TRIM`.split(/\s+/);

/** One check for all flags of the cluster. Its message names them, as in `noout,noscrub flag(s) set`. */
const FLAGS_CHECK = "OSDMAP_FLAGS";

/** Flags under which an OSD returns from a reboot, and catches up. `norebalance` still lets degraded data be copied. */
const HARMLESS_FLAGS = /^no(?:out|scrub|deep-scrub|snaptrim|tieragent|rebalance|autoscale)$/;

/** Flags under which an OSD does not start, is waited for while it is away, or does not get its copies back. */
const HARMFUL_FLAGS = /^no(?:up|down|recover|backfill)$/;

/**
 * Checks that a mute does not make harmless, because a reboot may meet their cause. `OSD_FLAGS` is about the flags of single OSDs
 * or hosts. Only its details tell `noout` from `noup`, and Rook doesn't copy them.
 */
const DESPITE_MUTE =
  /^(?:OSDMAP_FLAGS|OSD_(?:FLAGS|FULL|BACKFILLFULL|SCRUB_ERRORS|UNREACHABLE)|POOL_BACKFILLFULL|MON_DISK_CRIT|MGR_DOWN)$/;

/** Null if the message has another form. */
const flagsIn = (message: string): string[] | null =>
  /^(\S+) flag\(s\) set$/.exec(message)?.[1]?.split(",") ?? null;

function isHarmless(check: string, message: string): boolean {
  if (check === FLAGS_CHECK)
    return flagsIn(message)?.every((flag) => HARMLESS_FLAGS.test(flag)) ?? false;
  return HARMLESS.some((name) => (name.endsWith("_") ? check.startsWith(name) : check === name));
}

/** Ten times the interval at which Rook asks Ceph by default (`pkg/operator/ceph/cluster/cephstatus.go`). */
const STATUS_AGE_MS_MAX = 10 * 60_000;

interface Status {
  /** "" if Rook has written none. */
  readonly health: string;
  /** The message of each failing check, by its name. */
  readonly checks: ReadonlyMap<string, string>;
  /** Since 1970; NaN if the status has no time. */
  readonly checkedMs: number;
}

interface Daemon {
  readonly name: string;
  readonly namespace: string;
  readonly app: string;
  readonly node: string;
  readonly isReady: boolean;
  /** When its readiness last changed, since 1970; NaN if the status has no time. */
  readonly changedMs: number;
}

type Finding = Omit<CephRecovery, "sources">;

/** Reads the health that Rook copies from Ceph, and the nodes on which Ceph's daemons run. A namespace has one cluster at most. */
export class Ceph {
  /** By namespace. */
  readonly #statuses = new Map<string, Status>();
  /** By `namespace/name`. */
  readonly #daemons = new Map<string, Daemon>();

  addCluster(cluster: Field): void {
    const status = cluster.get("status", "ceph");
    const details = status.get("details").entries();
    this.#statuses.set(namespaceIn(cluster), {
      health: status.get("health").text(),
      checks: new Map(details.map(([name, check]) => [name, check.get("message").text()])),
      checkedMs: Date.parse(status.get("lastChecked").text()),
    });
  }

  addPod(pod: Field, { isReady, name, node, spec }: DraftedPod): void {
    const { labels, namespace } = spec;
    const { app } = labels;
    if (app !== OSD && app !== MONITOR) return;
    const changedMs = Date.parse(conditionOf(pod, "Ready")?.get("lastTransitionTime").text() ?? "");
    this.#daemons.set(name, { name, namespace, app, node, isReady, changedMs });
  }

  /** @param nowMs - the time of the snapshot, since 1970 */
  finish(nowMs: number): CephRecovery[] {
    const all = [...this.#daemons.values()];
    const recoveries: CephRecovery[] = [];
    for (const namespace of new Set(all.map((daemon) => daemon.namespace))) {
      const own = all.filter((daemon) => daemon.namespace === namespace);
      const status = this.#statuses.get(namespace);
      const add = (app: string, { isCertain, reason }: Finding): void => {
        // A node whose daemons are down has nothing more to lose, and its reboot may be the repair.
        const serving = own.filter((daemon) => daemon.app === app && daemon.isReady);
        const sources = [...new Set(serving.map(({ node }) => node))];
        recoveries.push({ sources, isCertain, reason: `Ceph in ${namespace} ${reason}` });
      };
      const osds = own.filter(({ app }) => app === OSD);
      const finding = findingOf(status, osds, nowMs);
      if (finding !== null) add(OSD, finding);
      const monitors = status?.checks.get("MON_DOWN");
      if (monitors !== undefined)
        add(MONITOR, { isCertain: true, reason: `reports MON_DOWN (${monitors})` });
    }
    return recoveries;
  }
}

/** Null if all data has its copies, and would get them back after a reboot. */
function findingOf(
  status: Status | undefined,
  osds: readonly Daemon[],
  nowMs: number,
): Finding | null {
  const doubt = (reason: string): Finding => ({ isCertain: false, reason });
  if (status === undefined)
    return doubt("has no status in the inventory (add cephclusters.ceph.rook.io)");
  const { checkedMs, checks, health } = status;
  const reported = (name: string): string => `reports ${name} (${checks.get(name)})`;
  const names = [...checks.keys()].sort();
  const lack = names.find((name) => LACKS_COPIES.test(name));
  if (lack !== undefined) return { isCertain: true, reason: reported(lack) };
  if (flagsIn(checks.get(FLAGS_CHECK) ?? "")?.some((flag) => HARMFUL_FLAGS.test(flag)))
    return { isCertain: true, reason: reported(FLAGS_CHECK) };
  if (nowMs - checkedMs > STATUS_AGE_MS_MAX)
    return doubt(`was last checked by Rook at ${new Date(checkedMs).toISOString()}`);
  const changed = osds.find(({ changedMs }) => changedMs >= checkedMs);
  if (changed !== undefined)
    return doubt(`has not been checked by Rook since ${changed.name} started or stopped`);
  const isOk = health === "HEALTH_OK";
  if (!isOk && names.length === 0)
    return doubt(`reports ${health || "no health"}, without details`);
  // Rook also copies the checks that somebody has muted, which leave the health OK.
  const other = names
    .filter((name) => name !== "MON_DOWN" && (!isOk || DESPITE_MUTE.test(name)))
    .find((name) => !isHarmless(name, checks.get(name) ?? ""));
  return other === undefined ? null : doubt(`${reported(other)}, which may put data at risk`);
}
