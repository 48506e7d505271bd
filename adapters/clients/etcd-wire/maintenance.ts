import type {
  AlarmRequest,
  AlarmType,
  MaintenanceRequest,
} from "../../../core/models/etcd/index.js";
import type { Call, Calls } from "./calls.js";
import { choiceAt, idAt, intAt, textAt, unsignedId } from "./fields.js";

export const ALARMS = {
  NONE: "none",
  NOSPACE: "nospace",
  CORRUPT: "corrupt",
} as const satisfies Record<string, AlarmType>;

const ACTIONS = {
  GET: "get",
  ACTIVATE: "activate",
  DEACTIVATE: "deactivate",
} as const satisfies Record<string, AlarmRequest["action"]>;

const alarm: Call<"alarm"> = {
  path: "/etcdserverpb.Maintenance/Alarm",
  readRequest: (message) => ({
    op: "alarm",
    action: choiceAt<AlarmRequest["action"]>(message, "action", ACTIONS, "get"),
    member: idAt(message, "memberID"),
    alarm: choiceAt<AlarmType>(message, "alarm", ALARMS, "none"),
  }),
  writeResult: (result) => ({
    alarms: result.alarms.map((one) => ({
      memberID: unsignedId(one.member),
      alarm: one.alarm.toUpperCase(),
    })),
  }),
};

const status: Call<"status"> = {
  path: "/etcdserverpb.Maintenance/Status",
  readRequest: () => ({ op: "status" }),
  writeResult: (result) => ({
    version: result.version,
    dbSize: String(result.dbSize),
    leader: unsignedId(result.leader),
    raftIndex: String(result.raftIndex),
    raftTerm: String(result.raftTerm),
    raftAppliedIndex: String(result.raftAppliedIndex),
    errors: result.errors,
    dbSizeInUse: String(result.dbSizeInUse),
    isLearner: result.learner,
    ...(result.storageVersion === undefined ? {} : { storageVersion: result.storageVersion }),
    ...(result.dbSizeQuota === undefined ? {} : { dbSizeQuota: String(result.dbSizeQuota) }),
    ...(result.downgradeTarget === undefined
      ? {}
      : {
          downgradeInfo: {
            enabled: result.downgradeTarget !== "",
            targetVersion: result.downgradeTarget,
          },
        }),
  }),
};

const defragment: Call<"defragment"> = {
  path: "/etcdserverpb.Maintenance/Defragment",
  readRequest: () => ({ op: "defragment" }),
  writeResult: () => ({}),
};

const hash: Call<"hash"> = {
  path: "/etcdserverpb.Maintenance/Hash",
  readRequest: () => ({ op: "hash" }),
  writeResult: (result) => ({ hash: result.hash }),
};

const hashKv: Call<"hash-kv"> = {
  path: "/etcdserverpb.Maintenance/HashKV",
  readRequest: (message) => ({ op: "hash-kv", revision: intAt(message, "revision") }),
  writeResult: (result) => ({
    hash: result.hash,
    compact_revision: String(result.compactRevision),
    hash_revision: String(result.hashRevision),
  }),
};

const moveLeader: Call<"move-leader"> = {
  path: "/etcdserverpb.Maintenance/MoveLeader",
  readRequest: (message) => ({ op: "move-leader", to: idAt(message, "targetID") }),
  writeResult: () => ({}),
};

type DowngradeAction = Extract<MaintenanceRequest, { readonly op: "downgrade" }>["action"];

const DOWNGRADES = {
  VALIDATE: "validate",
  ENABLE: "enable",
  CANCEL: "cancel",
} as const satisfies Record<string, DowngradeAction>;

const downgrade: Call<"downgrade"> = {
  path: "/etcdserverpb.Maintenance/Downgrade",
  readRequest: (message) => ({
    op: "downgrade",
    action: choiceAt<DowngradeAction>(message, "action", DOWNGRADES, "validate"),
    version: textAt(message, "version"),
  }),
  writeResult: (result) => ({ version: result.version }),
};

/** Service Maintenance without Snapshot, which returns a file in parts. */
export const maintenanceCalls: Calls<Exclude<MaintenanceRequest["op"], "snapshot">> = {
  alarm,
  status,
  defragment,
  hash,
  "hash-kv": hashKv,
  "move-leader": moveLeader,
  downgrade,
};
