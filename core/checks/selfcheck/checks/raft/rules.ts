import type { NodeIndex } from "../../../../kernel/index.js";
import { judgeNode, MODEL_RULES, type NodeJudge } from "../../../../models/raft/index.js";
import { defineCheck } from "../check.js";
import { differenceAtStart, differenceInMembers, differenceOnDisk } from "./restart.js";

/** A started member, and its judge. */
interface Judged {
  readonly member: object;
  readonly judge: NodeJudge;
  /** The configuration that was compared with the members in etcd's store. */
  config: object | null;
}

/** Compares each call of each member with a model of Raft's rules. */
export const raftRulesCheck = defineCheck({
  invariants: {
    ...MODEL_RULES,
    "raft-starts-from-disk": "a member starts with the term, the vote and the log on its disk",
    "raft-log-on-disk":
      "a disk has the log that raft has written to it, and all entries that were applied",
    "raft-members-of-store": "raft's configuration has the members that etcd's store has",
  },
  early: true,
  situations: {},
  create(hosts, { violate }) {
    const judged = new Map<NodeIndex, Judged>();
    /** Hosts that were seen without a running member, so that the next one has just started. */
    const stopped = new Set<NodeIndex>();

    return {
      on: {},
      afterStep({ node }) {
        const member = hosts[node]?.member ?? null;
        const run = member?.run ?? null;
        const known = judged.get(node);
        if (known !== undefined) {
          const { judge } = known;
          if (run?.node === known.member && run.saving === null) judge.checkIdle();
          const { difference } = judge;
          if (difference !== null) violate(difference.rule, difference.detail, [node]);
        }
        if (member === null || run === null) {
          judged.delete(node);
          stopped.add(node);
          return;
        }
        if (run.node !== known?.member) {
          const hasStarted = stopped.delete(node) || known !== undefined;
          const detail = hasStarted ? differenceAtStart(member.disk, run) : null;
          if (detail !== null) violate("raft-starts-from-disk", detail, [node]);
          judged.set(node, { member: run.node, judge: judgeNode(run.node), config: null });
          return;
        }
        const missing = differenceOnDisk(member.disk, run);
        if (missing !== null) violate("raft-log-on-disk", missing, [node]);
        const { log, tracker } = run.node;
        if (known.config === tracker.config || log.applied < log.committed) return;
        known.config = tracker.config;
        const detail = differenceInMembers(run);
        if (detail !== null) violate("raft-members-of-store", detail, [node]);
      },
    };
  },
});
