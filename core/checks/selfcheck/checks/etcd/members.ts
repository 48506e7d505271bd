import type { HostState } from "../../../../host/index.js";
import type { NodeIndex } from "../../../../kernel/index.js";
import { SECOND } from "../../../../kernel/index.js";
import { type ResponseHeader, raftIdOf } from "../../../../models/etcd/index.js";
import { defineCheck } from "../check.js";
import { Calm } from "./calm.js";
import { differentReplicas } from "./replicas.js";

/** A removed member stops after ten heartbeats. This is more than any sensible setting of them. */
const REMOVED_STOPS_WITHIN = 10 * SECOND;

/** A removed member that reaches the others learns of its removal within this time. */
const REMOVAL_KNOWN_WITHIN = 4 * SECOND;

/** etcd wants nine tenths of what the leader has. Until the promotion is applied, the log grows. */
const LEARNER_HAS = 0.6;

/** Values from this size on fill the messages between members. */
const LARGE = 100_000;

/** Checks etcd members. Their histories are checked by `core/clients/workload`. */
export const etcdCheck = defineCheck({
  invariants: {
    "etcd-no-panic": "no etcd member panics",
    "etcd-removed-member-stops":
      "a removed member stops once it has learned of its removal, at the latest from the others",
    "etcd-equal-replicas":
      "members that have applied the same entries have the same users, alarms, leases and versions",
    "etcd-removed-for-ever": "members refuse the messages of all members that were removed",
    "etcd-logins": "a member that checks permissions accepts logins, also after a restart",
    "etcd-learner-ready": "a learner becomes a voter only when it has nearly the whole log",
    "etcd-header": "a reply names the cluster and the member that sent it",
  },
  situations: {
    "etcd-member-restarted": "a member restarted with what was on its disk",
    "etcd-lease-renewed": "a client renewed a lease",
    "etcd-lease-expired": "a client missed the end of its lease",
    "etcd-watch-compacted": "a watch started at a revision that was compacted",
    "etcd-read-compacted": "a client read a revision that was compacted",
    "etcd-large-value": "a client wrote a large value",
    "etcd-learner-promoted": "a learner became a voter",
    "etcd-full": "a member had no space left for a write",
  },
  create(hosts, { violate, reach }) {
    /** Members that have applied their own removal, with the time. */
    const removed = new Map<NodeIndex, { readonly id: string; readonly at: number }>();
    /** The ID of each host's last member. */
    const ids = new Map<NodeIndex, string>();
    /** Members that lost their disk but not their ID. They may panic, because Raft relies on the disk. */
    const forgetful = new Set<NodeIndex>();
    /** The node that each client has asked last, and its member at that time. */
    const asked = new Map<string, { readonly node: NodeIndex; readonly id: string | undefined }>();
    const nodes = new Map(hosts.map(({ config }, node) => [config.name, node]));
    const calm = new Calm();
    const startedAt = new Float64Array(hosts.length);

    const checkHeader = (client: string, header: ResponseHeader): void => {
      const { node = -1, id } = asked.get(client) ?? {};
      const run = hosts[node]?.member?.run ?? null;
      if (run === null || run.memberId !== id) return;
      const { clusterId, memberId } = header;
      if (clusterId === run.clusterId && memberId === run.memberId) return;
      const detail = `member ${run.memberId} calls itself ${memberId} of cluster ${clusterId}`;
      violate("etcd-header", detail, [node]);
    };

    return {
      on: {
        ...calm.on,
        "etcd.stopped"({ panic, reason }, { node }) {
          removed.delete(node);
          if (panic === true && !forgetful.has(node)) violate("etcd-no-panic", reason, [node]);
        },
        "etcd.member-removed"({ member }, { node, at }) {
          if (hosts[node]?.member?.run?.memberId === member) removed.set(node, { id: member, at });
        },
        "etcd.member-promoted"({ member: id }, { node }) {
          reach("etcd-learner-promoted");
          const leader = hosts[node]?.member?.run ?? null;
          const learner = hosts.find(
            ({ member }) => member?.disk.durable.identity?.memberId === id,
          );
          if (leader?.node.role !== "leader" || !learner?.member) return;
          const { snapshot, entries } = learner.member.disk.durable;
          const has = (snapshot?.index ?? 0) + entries.length;
          const { index } = leader.stores.applied;
          if (has >= LEARNER_HAS * index) return;
          const detail = `${id} was promoted with ${has} of ${index} entries`;
          violate("etcd-learner-ready", detail, [node]);
        },
        "etcd.started"({ member }, { node, at }) {
          startedAt[node] = at;
          const isFirst = (hosts[node]?.member?.disk.starts ?? 0) <= 1;
          if (!isFirst) reach("etcd-member-restarted");
          if (isFirst && ids.get(node) === member) forgetful.add(node);
          else if (isFirst) forgetful.delete(node);
          ids.set(node, member);
        },
        "client.unknown"({ message }) {
          if (message.endsWith("space exceeded")) reach("etcd-full");
        },
        "client.invoked"({ client, member, request }) {
          const node = nodes.get(member) ?? -1;
          asked.set(client, { node, id: hosts[node]?.member?.run?.memberId });
          if (request.op === "kv-put" && request.value.length >= LARGE) reach("etcd-large-value");
        },
        "client.returned"({ client, response }) {
          if (response.ok) checkHeader(client, response.header);
          if (!response.ok) {
            if (response.message.endsWith("has been compacted")) reach("etcd-read-compacted");
          } else if (response.result.op === "lease-keep-alive") {
            reach(response.result.ttl > 0 ? "etcd-lease-renewed" : "etcd-lease-expired");
          }
        },
        "client.watch-told"({ told }) {
          if (told.compactRevision > 0) reach("etcd-watch-compacted");
        },
      },
      finish(at) {
        const different = differentReplicas(hosts);
        if (different !== null) violate("etcd-equal-replicas", different.detail, different.nodes);
        for (const [node, { member }] of hosts.entries()) {
          const run = member?.run ?? null;
          if (run === null) continue;
          if (run.stores.auth.enabled && run.tokens.since === null) {
            violate("etcd-logins", "it checks permissions, but forgets every login", [node]);
          }
          const known = [...run.stores.membership.removed].map(raftIdOf);
          if (known.every((id) => run.removed.has(id))) continue;
          const detail = "it still takes messages of a member that was removed";
          violate("etcd-removed-for-ever", detail, [node]);
        }
        const outcast = removedByOthers(hosts);
        const known = at - Math.max(at - calm.lacksFaults(at), startedAt[outcast] ?? at);
        if (known > REMOVAL_KNOWN_WITHIN) {
          violate("etcd-removed-member-stops", "the others have removed it, but it runs", [
            outcast,
          ]);
        }
        for (const [node, { id, at: since }] of removed) {
          if (at - since < REMOVED_STOPS_WITHIN) continue;
          if (hosts[node]?.member?.run?.memberId !== id) continue;
          violate("etcd-removed-member-stops", `member ${id} still runs`, [node]);
        }
      },
    };
  },
});

/** The host of a member that runs although others of its cluster have removed it; -1 if there is none. */
function removedByOthers(hosts: readonly HostState[]): NodeIndex {
  const runs = hosts.map(({ member }) => member?.run ?? null);
  return runs.findIndex((run) =>
    runs.some(
      (other) =>
        run !== null &&
        other?.clusterId === run.clusterId &&
        other.stores.membership.removed.has(run.memberId),
    ),
  );
}
