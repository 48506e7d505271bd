import type { Micros } from "../../../kernel/index.js";
import { transferLeader } from "../../raft/index.js";
import type { Caller, MaintenanceRequest, StatusResult } from "../api/index.js";
import { v3Failure } from "../api/index.js";
import { serveDowngrade } from "../apply/index.js";
import { answerHashKv, rowsSince } from "../mvcc/index.js";
import type { EtcdState, Running } from "../server/index.js";
import {
  bareAnswer,
  type EtcdOut,
  reply,
  requestTimeout,
  SERVER_ERROR,
  v3Answer,
} from "../server/index.js";
import {
  alarmText,
  bucketsOf,
  bytesInUse,
  defragment,
  fileBytes,
  hashOfBuckets,
  imageOfStores,
  listAlarms,
  memberByRaftId,
  raftIdOf,
} from "../storage/index.js";
import { proposeV3 } from "./propose.js";

/** Serves a request of the Maintenance service. */
export function serveMaintenance(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: MaintenanceRequest,
  now: Micros,
  out: EtcdOut,
): void {
  switch (request.op) {
    case "alarm":
      proposeV3(state, run, caller, request, now, out);
      return;
    case "status":
      reply(caller, v3Answer(run, statusOf(state, run, now)), true, out);
      return;
    case "defragment":
      defragment(run.stores.backend, rowsSince(run.stores.mvcc, 0), now);
      reply(caller, bareAnswer({ op: "defragment" }), true, out);
      return;
    case "hash-kv": {
      const found = answerHashKv(run.stores.mvcc, request.revision, state.config.profile);
      reply(caller, "ok" in found ? found : v3Answer(run, { op: "hash-kv", ...found }), true, out);
      return;
    }
    case "hash": {
      const buckets = bucketsOf(imageOfStores(run.stores), state.config.profile);
      reply(caller, v3Answer(run, { op: "hash", hash: hashOfBuckets(buckets) }), true, out);
      return;
    }
    case "snapshot":
      reply(caller, bareAnswer({ op: "snapshot", image: imageOfStores(run.stores) }), true, out);
      return;
    case "move-leader":
      moveLeader(state, run, caller, request.to, now, out);
      return;
    case "downgrade":
      serveDowngrade(state, run, caller, request, now, out);
  }
}

function statusOf({ config }: EtcdState, { node, stores }: Running, now: Micros): StatusResult {
  const errors = listAlarms(stores.alarms, "none").map(alarmText);
  if (node.lead === 0) errors.unshift(SERVER_ERROR.noLeader);
  return {
    op: "status",
    version: config.version,
    dbSize: fileBytes(stores.backend, now),
    dbSizeInUse: bytesInUse(stores.backend, now),
    leader: memberByRaftId(stores.membership, node.lead)?.id ?? "",
    raftIndex: node.log.committed,
    raftTerm: node.term,
    raftAppliedIndex: stores.applied.index,
    errors,
    learner: node.isLearner,
    ...(config.profile.downgrade && {
      dbSizeQuota: config.quotaBytes,
      storageVersion: stores.clusterVersion,
      downgradeTarget: stores.downgradeTarget,
    }),
  };
}

/** Transfers leadership to another voter. Only the leader can do this. */
function moveLeader(
  state: EtcdState,
  run: Running,
  caller: Caller,
  to: string,
  now: Micros,
  out: EtcdOut,
): void {
  const refuse = (error: string): void =>
    reply(caller, v3Failure("FailedPrecondition", error), true, out);
  if (run.node.role !== "leader") {
    refuse(SERVER_ERROR.notLeader);
    return;
  }
  const member = run.stores.membership.members.get(to);
  if (member === undefined || member.learner) {
    refuse(SERVER_ERROR.badTransferee);
    return;
  }
  const target = raftIdOf(to);
  if (target === run.id) {
    reply(caller, bareAnswer({ op: "move-leader" }), true, out);
    return;
  }
  run.transfer = { caller, target, deadline: now + requestTimeout(state) };
  transferLeader(run.node, target, out.facts);
}
