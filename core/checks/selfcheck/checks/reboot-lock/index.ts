/**
 * The check of locksmithd. `daemon.ts` knows what it does and when, `window.ts` the reboot windows, and `store.ts` reads
 * the lock from etcd.
 */
import { type Micros, type NodeIndex, SECOND } from "../../../../kernel/index.js";
import { defineCheck } from "../check.js";
import { Timetable } from "../timetable.js";
import { Daemon } from "./daemon.js";
import { clusterOf, holdersBefore, holdersOf, isFree } from "./store.js";

/** A member of etcd may be this late, unless there is a fault. */
const SPREADING: Micros = 20 * SECOND;

/** Checks locksmithd's use of the reboot lock in etcd, and its reboots. */
export const rebootLockCheck = defineCheck({
  invariants: {
    "reboot-lock-held":
      "a host with the strategy etcd-lock reboots for an update only with the lock",
    "reboot-lock-own": "nobody but the host itself or an operator releases its lock",
    "reboot-lock-retried":
      "locksmithd tries again and again to get or to release the lock, at most every five minutes",
    "reboot-lock-counted": "the permits that are left and the holders add up to the maximum",
    "reboot-lock-refusals": "a host waits for the lock only while all permits are taken",
    "reboot-window-kept": "a host begins its reboot in its window, and in the next one",
    "reboot-after-update": "an installed update leads to a reboot, and nothing else does",
  },
  situations: {
    "reboot-lock-contended": "a host had to wait for the reboot lock",
    "reboot-lock-rollback": "a host rolled back while it held the reboot lock",
    "reboot-lock-release-failed":
      "a host could not release the reboot lock at once after its reboot",
    "reboot-lock-holder-lost": "a host lost power while it held the reboot lock",
  },
  create(hosts, { violate, reach }) {
    const timetable = new Timetable();
    const daemons = hosts.map((host, node) => new Daemon(node, host, timetable, violate));
    const nodes = new Map(hosts.map(({ config }, node) => [config.machineId, node]));
    const known = nodes.size === hosts.length;
    /** The etcd cluster that each host has last used. One that gets the lock stops its etcd in the same step. */
    const clusters = new Map<NodeIndex, string>();
    const noteCluster = (node: NodeIndex) => {
      const cluster = clusterOf(hosts, node);
      if (cluster !== null) clusters.set(node, cluster);
    };
    /** Holders of each lock as last written, by etcd cluster and group. */
    const written = new Map<string, readonly string[]>();
    /** Hosts whose lock an operator has taken or released. */
    const touched = new Set<string>();
    /** Holders whose attempt to release the lock may have succeeded although the reply got lost. */
    const unsure = new Set<string>();
    /** A daemon that ends never gets the reply to its last request. */
    const noteEnd = (daemon: Daemon, at: Micros) => {
      if (daemon.config !== null && daemon.isReleasing(at)) unsure.add(daemon.config.holder);
    };

    /** Whether an operator has changed the lock in any way. */
    let isEdited = false;
    /** Since when each group's lock has a permit left, while a host waits for it. */
    const freeSince = new Map<string, Micros>();

    const checkRetry = (node: NodeIndex, at: Micros) => {
      const daemon = daemons[node];
      if (daemon === undefined || !daemon.isOverdue(at)) return;
      const { aim, config } = daemon;
      if (config === null || hosts[node]?.locksmith === null) return;
      // There is no fact if no lock is left to release.
      const isHolder = holdersOf(hosts, config.group)?.has(config.holder) === true;
      if (aim === "release" && (!isHolder || touched.has(config.holder))) return;
      violate("reboot-lock-retried", `an attempt to ${aim} the lock is overdue`, [node]);
    };

    return {
      on: {
        "fault.begin": ({ id, fault }, { at }) => timetable.begin(id, fault, at),
        "fault.end": ({ id }, { at }) => timetable.end(id, at),
        "operator.action"(action) {
          if (/^(lock|unlock|set-max|etcd-.*)$/.test(action.do)) isEdited = true;
          if (!/^(lock|unlock|etcd-.*)$/.test(action.do)) return;
          const host = hosts.find(({ config }) => config.name === action.host);
          if (host !== undefined) touched.add(host.config.machineId);
          else for (const { config } of hosts) touched.add(config.machineId);
        },
        "update.status"({ status }, { node, at }) {
          daemons[node]?.needsReboot(status === "UPDATED_NEED_REBOOT", at);
        },
        "locksmith.state"({ state }, { node, at }) {
          noteCluster(node);
          checkRetry(node, at);
          daemons[node]?.entered(state, at);
        },
        "lock.waiting"({ reason }, { node, at }) {
          const daemon = daemons[node];
          if (daemon === undefined || daemon.aim === null) return;
          reach(daemon.aim === "lock" ? "reboot-lock-contended" : "reboot-lock-release-failed");
          if (reason.startsWith("release: ") && daemon.config !== null) {
            unsure.add(daemon.config.holder);
          }
          checkRetry(node, at);
          const isQuiet = !isEdited && !timetable.isDisturbed(at - SPREADING);
          const group = daemon.config?.group ?? "";
          const isRefused = reason.startsWith("semaphore is at");
          const isLongFree = at - (freeSince.get(group) ?? at) > SPREADING && isFree(hosts, group);
          if (isQuiet && isRefused && isLongFree) {
            violate("reboot-lock-refusals", "a host waits although a permit is left", [node]);
          }
          if (reason === "healthy") daemon.forget();
          else daemon.failed(at);
        },
        "lock.released"(_, { node, at }) {
          const daemon = daemons[node];
          if (daemon === undefined) return;
          checkRetry(node, at);
          daemon.isAway = false;
          daemon.released();
        },
        "lock.semaphore"({ holders, max, semaphore }, { node, at }) {
          const daemon = daemons[node];
          const config = daemon?.config ?? null;
          if (daemon === undefined || config === null) return;
          daemon.hasTaken = holders.includes(config.holder);
          if (semaphore + holders.length !== max && !isEdited) {
            const detail = `${semaphore} of ${max} permits are left with ${holders.length} holders`;
            violate("reboot-lock-counted", detail, [node]);
          }
          const { group, holder: own } = config;
          noteCluster(node);
          const cluster = clusters.get(node);
          if (!known || cluster === undefined) return;
          const lock = `${cluster} ${group}`;
          const before = holdersBefore(hosts, { cluster, group, own, holders });
          for (const holder of before ?? written.get(lock) ?? []) {
            const other = nodes.get(holder);
            if (holder === own || holders.includes(holder) || touched.has(holder)) continue;
            if (unsure.has(holder)) continue;
            if (other === undefined || daemons[other]?.isReleasing(at)) continue;
            violate("reboot-lock-own", `the lock of ${hosts[other]?.config.name} was released`, [
              node,
            ]);
          }
          written.set(lock, holders);
          if (holders.includes(own)) {
            touched.delete(own);
            unsure.delete(own);
          }
        },
        "host.rebooting"({ reason }, { node }) {
          const daemon = daemons[node];
          if (reason !== "update" || daemon?.config?.strategy !== "etcd-lock") return;
          daemon.isAway = true;
          const { group, holder } = daemon.config;
          const holders = holdersOf(hosts, group);
          // The other members may not have applied the write yet, and the host's own one stops now.
          if (holders === null || holders.has(holder) || daemon.hasTaken) return;
          if (touched.has(holder)) return;
          violate("reboot-lock-held", "it reboots for an update without the lock", [node]);
        },
        "systemd.unit"({ unit, active }, { node, at }) {
          const daemon = daemons[node];
          if (daemon === undefined) return;
          if (unit === "locksmithd.service" && active !== "active") {
            noteEnd(daemon, at);
            daemon.stopped();
          }
          if (active !== "inactive") return;
          // systemd notes the time of the host's clock at which a unit has ended.
          const wall = hosts[node]?.systemd.units.get(unit)?.inactiveEnter ?? null;
          if (wall !== null) daemon.clock = wall - at;
        },
        "host.down"({ reason }, { node, at }) {
          const daemon = daemons[node];
          if (daemon === undefined) return;
          noteEnd(daemon, at);
          daemon.wentDown(at);
          if (daemon.isAway && reason === "power-loss") reach("reboot-lock-holder-lost");
        },
        "host.up"({ version }, { node }) {
          const daemon = daemons[node];
          if (daemon === undefined) return;
          if (daemon.isAway && daemon.version === version) reach("reboot-lock-rollback");
          daemon.version = version;
        },
      },
      everySecond(at) {
        const wanted = daemons.flatMap(({ aim, config }) =>
          aim === "lock" && config !== null ? config.group : [],
        );
        for (const group of freeSince.keys()) {
          if (!wanted.includes(group) || !isFree(hosts, group)) freeSince.delete(group);
        }
        for (const group of wanted) {
          if (!freeSince.has(group) && isFree(hosts, group)) freeSince.set(group, at);
        }
      },
      finish(at) {
        for (const [node, daemon] of daemons.entries()) {
          checkRetry(node, at);
          daemon.checkReboot(at);
        }
      },
    };
  },
});
