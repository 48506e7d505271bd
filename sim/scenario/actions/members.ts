import { text, via } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { clusterOf, peerUrl } from "./clusters.js";
import { defineAction } from "./define.js";
import { defragmentSession, memberAdd, memberRemove, moveLeaderSession } from "./etcd-sessions.js";

/** `etcdctl member add` and `member remove`. The host itself is not changed. */
export const member = defineAction({
  kinds: ["member-add", "member-remove"],
  about: "The etcdctl command of that name",
  keys: { host: text.describe("Host of the member"), via },
  fields: { host: json.node, via: json.via },
  takesAway: ["member-add", "member-remove"],
  perform(action, world, operator) {
    const url = peerUrl(world, action.host);
    const session = action.kind === "member-add" ? memberAdd(url, () => {}) : memberRemove(url);
    operator.etcd(session, action.via ?? clusterOf(world, action.host), action.kind);
  },
});

export const moveLeader = defineAction({
  kinds: ["move-leader"],
  about: "etcdctl move-leader",
  keys: { to: text.describe("Host of the new leader") },
  fields: { to: json.node },
  perform({ kind, to }, world, operator) {
    operator.etcd(moveLeaderSession(peerUrl(world, to)), clusterOf(world, to), kind);
  },
});

export const defragment = defineAction({
  kinds: ["defragment"],
  about: "etcdctl defrag",
  keys: { host: text.describe("Host of the member") },
  fields: { host: json.node },
  perform: ({ kind, host }, _, operator) => operator.etcd(defragmentSession(), host, kind),
});
