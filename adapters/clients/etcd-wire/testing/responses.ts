import type { AlarmType, Member, V3Response } from "../../../../core/models/etcd/index.js";
import { readPermission } from "../auth.js";
import type { CallName, CallResult } from "../calls.js";
import {
  choiceAt,
  flagAt,
  idAt,
  intAt,
  messageAt,
  messagesAt,
  readHeader,
  textAt,
  textsAt,
  type Wire,
} from "../fields.js";
import { ALARMS } from "../maintenance.js";
import { readResponse, type StoreCallName } from "../wire.js";

type OtherName = Exclude<CallName, StoreCallName>;

const READERS: { readonly [Name in OtherName]: (message: Wire) => CallResult<Name> } = {
  "auth-user-add": () => ({ op: "auth-user-add" }),
  "auth-enable": () => ({ op: "auth-enable" }),
  "auth-disable": () => ({ op: "auth-disable" }),
  "auth-status": (message) => ({
    op: "auth-status",
    enabled: flagAt(message, "enabled"),
    authRevision: intAt(message, "authRevision"),
  }),
  authenticate: (message) => ({ op: "authenticate", token: textAt(message, "token") }),
  "auth-user-get": (message) => ({ op: "auth-user-get", roles: textsAt(message, "roles") }),
  "auth-user-list": (message) => ({ op: "auth-user-list", users: textsAt(message, "users") }),
  "auth-user-delete": () => ({ op: "auth-user-delete" }),
  "auth-user-change-password": () => ({ op: "auth-user-change-password" }),
  "auth-user-grant-role": () => ({ op: "auth-user-grant-role" }),
  "auth-user-revoke-role": () => ({ op: "auth-user-revoke-role" }),
  "auth-role-add": () => ({ op: "auth-role-add" }),
  "auth-role-get": (message) => ({
    op: "auth-role-get",
    permissions: messagesAt(message, "perm").map(readPermission),
  }),
  "auth-role-list": (message) => ({ op: "auth-role-list", roles: textsAt(message, "roles") }),
  "auth-role-delete": () => ({ op: "auth-role-delete" }),
  "auth-role-grant-permission": () => ({ op: "auth-role-grant-permission" }),
  "auth-role-revoke-permission": () => ({ op: "auth-role-revoke-permission" }),
  alarm: (message) => ({
    op: "alarm",
    alarms: messagesAt(message, "alarms").map((one) => ({
      member: idAt(one, "memberID"),
      alarm: choiceAt<AlarmType>(one, "alarm", ALARMS, "none"),
    })),
  }),
  status: (message) => ({
    op: "status",
    version: textAt(message, "version"),
    dbSize: intAt(message, "dbSize"),
    dbSizeInUse: intAt(message, "dbSizeInUse"),
    leader: idAt(message, "leader"),
    raftIndex: intAt(message, "raftIndex"),
    raftTerm: intAt(message, "raftTerm"),
    raftAppliedIndex: intAt(message, "raftAppliedIndex"),
    errors: textsAt(message, "errors"),
    learner: flagAt(message, "isLearner"),
    ...readNewStatus(message),
  }),
  defragment: () => ({ op: "defragment" }),
  hash: (message) => ({ op: "hash", hash: intAt(message, "hash") }),
  "hash-kv": (message) => ({
    op: "hash-kv",
    hash: intAt(message, "hash"),
    compactRevision: intAt(message, "compact_revision"),
    hashRevision: intAt(message, "hash_revision"),
  }),
  "move-leader": () => ({ op: "move-leader" }),
  downgrade: (message) => ({ op: "downgrade", version: textAt(message, "version") }),
  "member-list": (message) => ({ op: "member-list", ...readMembers(message) }),
  "member-add": (message) => ({ op: "member-add", ...readMembers(message) }),
  "member-remove": (message) => ({ op: "member-remove", ...readMembers(message) }),
  "member-update": (message) => ({ op: "member-update", ...readMembers(message) }),
  "member-promote": (message) => ({ op: "member-promote", ...readMembers(message) }),
};

const isOther = (name: CallName): name is OtherName => Object.hasOwn(READERS, name);

/** Reads the response of any call, as a client does. */
export function readAnyResponse(name: CallName, message: Wire): V3Response {
  if (!isOther(name)) return readResponse(name, message);
  return { ok: true, header: readHeader(message), result: READERS[name](message) };
}

function readMembers(message: Wire) {
  const member = messageAt(message, "member");
  return {
    members: messagesAt(message, "members").map(readMember),
    member: member === null ? null : readMember(member),
  };
}

function readMember(message: Wire): Member {
  return {
    id: idAt(message, "ID"),
    name: textAt(message, "name"),
    peerUrls: textsAt(message, "peerURLs"),
    clientUrls: textsAt(message, "clientURLs"),
    learner: flagAt(message, "isLearner"),
  };
}

/** Reads the status fields added in 3.6; empty for older members. */
function readNewStatus(message: Wire) {
  const downgrade = messageAt(message, "downgradeInfo");
  if (downgrade === null) return {};
  return {
    storageVersion: textAt(message, "storageVersion"),
    dbSizeQuota: intAt(message, "dbSizeQuota"),
    downgradeTarget: textAt(downgrade, "targetVersion"),
  };
}
