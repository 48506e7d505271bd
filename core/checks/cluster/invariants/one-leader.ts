import { RAFT_DETAILS, RAFT_INVARIANTS } from "../../../models/raft/index.js";
import { factFields } from "../../../view/index.js";
import type { Invariant } from "./invariant.js";

/** Raft's election safety. Hosts may run members of several clusters, each with its own terms. */
export const oneLeader: Invariant = {
  about: RAFT_INVARIANTS["election-safety"],
  watch({ view, violate }) {
    const clusters = new Map<string, string>();
    const leaders = new Map<string, string>();
    return {
      on: {
        "etcd.started": ({ host, fields }) =>
          void clusters.set(host, factFields("etcd.started", fields).cluster),
        "etcd.role"({ host }) {
          const etcd = view.host(host)?.etcd;
          // Without a term or a cluster, two leaders prove nothing.
          if (etcd?.role !== "leader" || etcd.term === 0 || !clusters.has(host)) return;
          const term = `${clusters.get(host)} ${etcd.term}`;
          const earlier = leaders.get(term) ?? host;
          leaders.set(term, host);
          if (earlier !== host)
            violate(RAFT_DETAILS.twoLeaders.write({ term: etcd.term }), [earlier, host]);
        },
      },
    };
  },
};
