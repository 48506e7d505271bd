import type { ClusterRequest, ClusterResult, Member } from "../../../core/models/etcd/index.js";
import type { Call, Calls } from "./calls.js";
import { flagAt, idAt, present, textsAt, unsignedId, type Wire } from "./fields.js";

const list: Call<"member-list"> = {
  path: "/etcdserverpb.Cluster/MemberList",
  readRequest: (message) => ({
    op: "member-list",
    ...present({ linearizable: flagAt(message, "linearizable") }),
  }),
  writeResult,
};

const add: Call<"member-add"> = {
  path: "/etcdserverpb.Cluster/MemberAdd",
  readRequest: (message) => ({
    op: "member-add",
    peerUrls: textsAt(message, "peerURLs"),
    ...present({ learner: flagAt(message, "isLearner") }),
  }),
  writeResult,
};

const remove: Call<"member-remove"> = {
  path: "/etcdserverpb.Cluster/MemberRemove",
  readRequest: (message) => ({ op: "member-remove", member: idAt(message, "ID") }),
  writeResult,
};

const update: Call<"member-update"> = {
  path: "/etcdserverpb.Cluster/MemberUpdate",
  readRequest: (message) => ({
    op: "member-update",
    member: idAt(message, "ID"),
    peerUrls: textsAt(message, "peerURLs"),
  }),
  writeResult,
};

const promote: Call<"member-promote"> = {
  path: "/etcdserverpb.Cluster/MemberPromote",
  readRequest: (message) => ({ op: "member-promote", member: idAt(message, "ID") }),
  writeResult,
};

/** Service Cluster. */
export const clusterCalls: Calls<ClusterRequest["op"]> = {
  "member-list": list,
  "member-add": add,
  "member-remove": remove,
  "member-update": update,
  "member-promote": promote,
};

function writeResult(result: ClusterResult): Wire {
  return {
    ...(result.member === null ? {} : { member: memberMessage(result.member) }),
    members: result.members.map(memberMessage),
  };
}

function memberMessage(member: Member): Wire {
  return {
    ID: unsignedId(member.id),
    name: member.name,
    peerURLs: member.peerUrls,
    clientURLs: member.clientUrls,
    isLearner: member.learner,
  };
}
