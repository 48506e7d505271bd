import * as z from "zod";
import { type EtcdChange, etcdUnitOf, type HostState } from "../../../core/host/index.js";
import { MILLISECOND, MINUTE, type NodeIndex, SECOND } from "../../../core/kernel/index.js";
import { backupOf, type Member, type StoreImage } from "../../../core/models/etcd/index.js";
import { hosts, name, text, via } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import type { Stage } from "../stage.js";
import { show } from "../yaml/document.js";
import { clusterOf, peerUrl, type Target } from "./clusters.js";
import { defineAction, type OperatorTools } from "./define.js";
import { joinFlags, memberAdd, memberRemove, promote, snapshotSession } from "./etcd-sessions.js";

const backupName = name.prefault("backup").describe("Name of the backup");

export const etcdSnapshot = defineAction({
  kinds: ["etcd-snapshot"],
  about: "etcdctl snapshot save",
  keys: { host: text.describe("Host of the member"), name: backupName },
  fields: { host: json.node, name: json.text },
  perform(action, world, operator) {
    const save = (image: StoreImage) =>
      operator.backups.set(action.name, { image, host: action.host, at: world.at });
    operator.etcd(snapshotSession(save), action.host, action.kind);
  },
});

/** The hosts form a cluster with new IDs, because each restore has a token of its own. Other members are left as they are. */
export const etcdRestore = defineAction({
  kinds: ["etcd-restore"],
  about: "Stop etcd, run etcdutl snapshot restore, and start a new cluster of these hosts",
  keys: {
    hosts: hosts.optional(),
    host: text.optional().describe("Instead of hosts: the only member of the new cluster"),
    name: backupName,
    bump_revision: z
      .int()
      .min(0)
      .max(1e12)
      .prefault(0)
      .describe("--bump-revision with --mark-compacted, so that revisions don't go back"),
  },
  fields: { hosts: json.nodes, name: json.text, bumpRevision: json.count },
  takesAway: ["etcd-restore"],
  resolve(entry, { source, path, names, backups }, plain) {
    if ((entry.host === undefined) === (entry.hosts === undefined)) {
      const found = entry.host === undefined ? 'no "hosts"' : "both host and hosts";
      const advice = "Name the members of the new cluster in one of them.";
      source.report(path, "E_SCENARIO_VALUE", found, "host or hosts", advice);
    }
    if (!backups.includes(entry.name)) {
      const expected = `a backup that is saved by then${backups.length === 0 ? "" : `: ${backups.join(", ")}`}`;
      const advice = `Add an earlier entry with do: etcd-snapshot and name: ${entry.name}.`;
      source.report([...path, "name"], "E_SCENARIO_REFERENCE", show(entry.name), expected, advice);
    }
    const one = entry.host === undefined ? [] : [names.host([...path, "host"], entry.host)];
    return { hosts: plain.hosts ?? one, bumpRevision: entry.bump_revision };
  },
  perform({ kind, hosts: nodes, name, bumpRevision }, world, operator) {
    const saved = operator.backups.get(name);
    if (saved === undefined) {
      report(world, kind, `failed: the backup ${name} was never saved`);
      return;
    }
    const cluster = nodes.map((node) => ({
      name: world.name(node),
      peerUrls: [urlOf(world, node)],
    }));
    const token = `restore-${operator.recoveries.push(nodes[0] ?? 0)}`;
    const backup = backupOf(saved.image, bumpRevision);
    const loss = lossOf(world, saved.image);
    whenStopped(world, kind, nodes, (start) => {
      const names = nodes.map((node) => world.name(node));
      const restored = {
        name,
        source: world.name(saved.host),
        hosts: names,
        age: world.at - saved.at,
        bumpRevision,
        ...loss,
      };
      world.record("", "operator.restored", restored, null);
      for (const node of nodes) {
        change(world, node, { do: "restore", backup, cluster, token });
        change(world, node, { do: "flags", flags: {} });
      }
      start();
    });
  },
});

/** What a backup lacks: revisions of the v3 store, if a member still runs to tell, and all keys of the v2 store. */
function lossOf({ hosts: all }: Stage, { mvcc, v2 }: StoreImage) {
  const revisions = all.flatMap(({ member }) => member?.run?.stores.mvcc.revision ?? []);
  return {
    revision: mvcc.revision,
    lostRevisions:
      revisions.length === 0 ? null : Math.max(0, Math.max(...revisions) - mvcc.revision),
    lostV2Keys: v2.nodes.filter(({ value }) => typeof value === "string").length,
  };
}

export const etcdForceNewCluster = defineAction({
  kinds: ["etcd-force-new-cluster"],
  about: "Restart a member with --force-new-cluster: it keeps its data and removes all others",
  keys: {
    host: text.describe("Host of the member"),
    keep_flag: z
      .boolean()
      .prefault(false)
      .describe("Leave the flag in its unit, so that every later start removes the others again"),
  },
  fields: { host: json.node, keepsFlag: z.boolean() },
  takesAway: ["etcd-force-new-cluster"],
  resolve: (entry) => ({ keepsFlag: entry.keep_flag }),
  perform({ kind, host, keepsFlag }, world, operator) {
    operator.recoveries.push(host);
    whenStopped(world, kind, [host], (start) => {
      const { ETCD_FORCE_NEW_CLUSTER: _, ...flags } = world.hosts[host]?.etcdSetup?.flags ?? {};
      change(world, host, { do: "flags", flags: { ...flags, ETCD_FORCE_NEW_CLUSTER: "true" } });
      start();
      waitFor(world, kind, [host], HAS_STARTED, () => {
        if (!keepsFlag) change(world, host, { do: "flags", flags });
      });
    });
  },
});

export const etcdWipe = defineAction({
  kinds: ["etcd-wipe"],
  about: "Stop etcd and delete its data directory. The cluster still lists the member",
  keys: { hosts },
  fields: { hosts: json.nodes },
  takesAway: ["etcd-wipe"],
  perform({ kind, hosts: nodes }, world) {
    whenStopped(world, kind, nodes, () => {
      for (const node of nodes) change(world, node, { do: "wipe" });
    });
  },
});

export const etcdRejoin = defineAction({
  kinds: ["etcd-rejoin"],
  about: "One host after the other: member remove, delete its data, member add, start etcd",
  keys: {
    hosts,
    via,
    learner: z
      .boolean()
      .prefault(false)
      .describe("Add each as a learner, and promote it when it has caught up"),
  },
  fields: { hosts: json.nodes, via: json.via, learner: z.boolean() },
  takesAway: ["etcd-rejoin"],
  perform: (action, world, operator) => rejoin(world, operator, action.hosts, action),
});

/** The data is deleted only once the cluster has removed the member, so nothing is lost if there is no quorum. */
function rejoin(
  world: Stage,
  operator: OperatorTools,
  [node, ...rest]: readonly NodeIndex[],
  how: { readonly via: NodeIndex | null; readonly learner: boolean },
): void {
  if (node === undefined) return;
  const what = "etcd-rejoin";
  const url = urlOf(world, node);
  const target = how.via ?? othersOf(world, node, operator.recoveries.at(-1));
  const next = () => rejoin(world, operator, rest, how);
  const finish = () => {
    const id = world.hosts[node]?.member?.run?.memberId ?? "";
    if (how.learner) operator.etcd(promote(id), target, "member-promote", next);
    else next();
  };
  operator.etcd(memberRemove(url), target, "member-remove", (result) => {
    if (!/^(?:removed|no such member)$|not found/.test(result)) {
      report(world, what, `failed: ${world.name(node)} was not removed (${result})`);
      return;
    }
    whenStopped(world, what, [node], (start) => {
      change(world, node, { do: "wipe" });
      const join = (members: readonly Member[]) => {
        const flags = joinFlags(world.name(node), url, members);
        change(world, node, {
          do: "flags",
          flags: { ...flags, ETCD_INITIAL_ADVERTISE_PEER_URLS: url },
        });
        start();
        waitFor(world, what, [node], SERVES, finish);
      };
      // A member's ID depends on the second in which it is added, and must differ from the removed one.
      world.schedule(world.at + SECOND, () =>
        operator.etcd(memberAdd(url, join, how.learner), target, "member-add"),
      );
    });
  });
}

/** Accepts the other members of the cluster that was recovered last, or else of the host's own. */
function othersOf(world: Stage, node: NodeIndex, recovered: NodeIndex | undefined): Target {
  const own = clusterOf(world, node);
  return (host) => {
    if (host.config.index === node) return false;
    const members = world.hosts[recovered ?? -1]?.member?.run?.stores.membership.members;
    if (members !== undefined) return members.has(host.member?.run?.memberId ?? "");
    return typeof own !== "function" || own(host);
  };
}

/** The peer URL with which a host's member was configured. */
function urlOf(world: Stage, node: NodeIndex): string {
  const config = world.hosts[node]?.member?.config;
  const urls = config?.initialCluster.flatMap(({ peerUrls }) => peerUrls) ?? [];
  const address = `//${world.scenario.hosts[node]?.address}:`;
  return urls.find((url) => url.includes(address)) ?? peerUrl(world, node);
}

function change(world: Stage, node: NodeIndex, what: EtcdChange): void {
  world.deliver(node, { kind: "etcd-change", change: what }, -1);
}

function report(world: Stage, what: string, result: string): void {
  world.record("", "operator.done", { what, result }, null);
}

/** Stops etcd on hosts. `then` gets the function that starts it again, and switches on the hosts that are off. */
function whenStopped(
  world: Stage,
  what: string,
  nodes: readonly NodeIndex[],
  then: (start: () => void) => void,
): void {
  const units = nodes.flatMap((node) => {
    const host = world.hosts[node];
    return host === undefined ? [] : [{ node, unit: etcdUnitOf(host) }];
  });
  const systemctl = (verb: "stop" | "start") => {
    for (const { node, unit } of units) {
      if (verb === "start" && world.hosts[node]?.power === "off") world.powerOn(node);
      else world.deliver(node, { kind: "systemctl", verb, unit, isStep: true }, -1);
    }
  };
  systemctl("stop");
  waitFor(world, what, nodes, HAS_STOPPED, () => then(() => systemctl("start")));
}

/** What an operator waits for, and the verb for a message if it never happens. */
interface Goal {
  readonly verb: string;
  isReached(host: HostState): boolean;
}

const HAS_STOPPED: Goal = { verb: "stop", isReached: ({ etcd }) => etcd === null };
const HAS_STARTED: Goal = { verb: "start", isReached: ({ member }) => member?.run != null };
const SERVES: Goal = { verb: "join", isReached: ({ member }) => member?.run?.ready === true };

const LOOK_INTERVAL = 100 * MILLISECOND;
const PATIENCE = 10 * MINUTE;

function waitFor(
  world: Stage,
  what: string,
  nodes: readonly NodeIndex[],
  goal: Goal,
  then: () => void,
  deadline = world.at + PATIENCE,
): void {
  const late = nodes.find((node) => {
    const host = world.hosts[node];
    return host !== undefined && (world.isPaused(node) || !goal.isReached(host));
  });
  if (late === undefined) then();
  else if (world.at >= deadline) {
    report(world, what, `failed: etcd on ${world.name(late)} did not ${goal.verb}`);
  } else {
    world.schedule(world.at + LOOK_INTERVAL, () =>
      waitFor(world, what, nodes, goal, then, deadline),
    );
  }
}
