import type { Micros } from "../../../../kernel/index.js";
import {
  type LogData,
  type Origin,
  type Running,
  raftIdOf,
} from "../../../../models/etcd/index.js";
import { type Entry, entriesFrom, type LogIndex } from "../../../../models/raft/index.js";
import { defineCheck } from "../check.js";
import { Calm } from "./calm.js";
import { RetainedHistory } from "./compaction.js";
import { RequestNumbers } from "./requests.js";

/** The log of a cluster, as far as any member has applied it. */
interface AppliedLog {
  last: LogIndex;
  readonly numbers: RequestNumbers;
  /** null without automatic compaction. */
  readonly history: RetainedHistory | null;
}

/** Checks what members write into the log of their cluster. */
export const etcdLogCheck = defineCheck({
  invariants: {
    "etcd-unique-requests": "a member gives each request its own number, also after a restart",
    "etcd-retention": "automatic compaction keeps the history that its retention asks for, no more",
  },
  situations: {
    "etcd-auto-compaction": "the leader compacted the key space by itself",
  },
  create(hosts, { violate, reach }) {
    const logs = new Map<string, AppliedLog>();
    /** How far each host's member had applied its log after its last step. */
    const applied = new Float64Array(hosts.length);
    const calm = new Calm();

    const logOf = ({ clusterId }: Running, node: number): AppliedLog => {
      let log = logs.get(clusterId);
      if (log === undefined) {
        const settings = hosts[node]?.member?.config.autoCompaction;
        const history = settings === undefined ? null : new RetainedHistory(settings);
        log = { last: 0, numbers: new RequestNumbers(), history };
        logs.set(clusterId, log);
      }
      return log;
    };

    const isAutomatic = ({ member, request }: Origin): boolean =>
      hosts.some(({ member: host }) => {
        const run = host?.run ?? null;
        return run?.id === member && run.compactor?.pending?.request === request;
      });

    const check = (log: AppliedLog, entry: Entry<LogData>, node: number, at: Micros): void => {
      const reused = log.numbers.add(entry);
      if (reused !== null) violate("etcd-unique-requests", reused, [node]);
      if (log.history === null || entry.type !== "EntryNormal") return;
      const { data } = entry;
      if (data?.kind !== "v3" || data.write.op !== "kv-compact") return;
      // Clients compact as they like.
      if (!isAutomatic(data.origin)) return;
      reach("etcd-auto-compaction");
      const detail = log.history.tooMuch(data.write.revision, at);
      if (detail !== null) violate("etcd-retention", detail, [node]);
    };

    return {
      on: {
        ...calm.on,
        "etcd.started"({ member }, { node, at }) {
          calm.disturb(at);
          applied[node] = 0;
          const isFirst = (hosts[node]?.member?.disk.starts ?? 0) <= 1;
          if (!isFirst) return;
          for (const { numbers } of logs.values()) numbers.forget(raftIdOf(member));
        },
      },
      afterStep({ node, at }) {
        const run = hosts[node]?.member?.run ?? null;
        if (run === null || run.stores.applied.index === applied[node]) return;
        const { index } = run.stores.applied;
        applied[node] = index;
        const log = logOf(run, node);
        if (index <= log.last) return;
        log.history?.record(run.stores.mvcc.revision, at);
        const entries = entriesFrom(run.node.log, log.last + 1, Number.POSITIVE_INFINITY);
        log.last = index;
        if (entries === "compacted") return;
        for (const entry of entries) {
          if (entry.index > index) break;
          check(log, entry, node, at);
        }
      },
      finish(at) {
        for (const [node, { member }] of hosts.entries()) {
          const run = member?.run ?? null;
          if (run?.node.role !== "leader") continue;
          const { compactRevision } = run.stores.mvcc;
          const detail = logs
            .get(run.clusterId)
            ?.history?.tooLittle(compactRevision, at - calm.lasts(at), at);
          if (detail !== null && detail !== undefined) violate("etcd-retention", detail, [node]);
        }
      },
    };
  },
});
