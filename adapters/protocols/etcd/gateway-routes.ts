import type { EtcdLine } from "./port.js";

/** A method and its kind: unary if missing, `stream` for bidirectional, `answers` for server streaming. */
export type Route = readonly [path: string, kind?: "stream" | "answers"];

const KV = "/etcdserverpb.KV";
const LEASE = "/etcdserverpb.Lease";
const CLUSTER = "/etcdserverpb.Cluster";
const MAINTENANCE = "/etcdserverpb.Maintenance";
const AUTH = "/etcdserverpb.Auth";

/**
 * Methods by their path below `/v3/`. `maintenance/hash` is Hash: etcd 3.4 also binds HashKV to that path, but the first
 * binding wins (etcd-io/etcd#16490).
 */
const ROUTES: ReadonlyMap<string, Route> = new Map<string, Route>([
  ["kv/range", [`${KV}/Range`]],
  ["kv/put", [`${KV}/Put`]],
  ["kv/deleterange", [`${KV}/DeleteRange`]],
  ["kv/txn", [`${KV}/Txn`]],
  ["kv/compaction", [`${KV}/Compact`]],
  ["watch", ["/etcdserverpb.Watch/Watch", "stream"]],
  ["lease/grant", [`${LEASE}/LeaseGrant`]],
  ["lease/revoke", [`${LEASE}/LeaseRevoke`]],
  ["kv/lease/revoke", [`${LEASE}/LeaseRevoke`]],
  ["lease/keepalive", [`${LEASE}/LeaseKeepAlive`, "stream"]],
  ["lease/timetolive", [`${LEASE}/LeaseTimeToLive`]],
  ["kv/lease/timetolive", [`${LEASE}/LeaseTimeToLive`]],
  ["lease/leases", [`${LEASE}/LeaseLeases`]],
  ["kv/lease/leases", [`${LEASE}/LeaseLeases`]],
  ["cluster/member/add", [`${CLUSTER}/MemberAdd`]],
  ["cluster/member/remove", [`${CLUSTER}/MemberRemove`]],
  ["cluster/member/update", [`${CLUSTER}/MemberUpdate`]],
  ["cluster/member/list", [`${CLUSTER}/MemberList`]],
  ["cluster/member/promote", [`${CLUSTER}/MemberPromote`]],
  ["maintenance/alarm", [`${MAINTENANCE}/Alarm`]],
  ["maintenance/status", [`${MAINTENANCE}/Status`]],
  ["maintenance/defragment", [`${MAINTENANCE}/Defragment`]],
  ["maintenance/hash", [`${MAINTENANCE}/Hash`]],
  ["maintenance/snapshot", [`${MAINTENANCE}/Snapshot`, "answers"]],
  ["maintenance/transfer-leadership", [`${MAINTENANCE}/MoveLeader`]],
  ["auth/enable", [`${AUTH}/AuthEnable`]],
  ["auth/disable", [`${AUTH}/AuthDisable`]],
  ["auth/authenticate", [`${AUTH}/Authenticate`]],
  ["auth/user/add", [`${AUTH}/UserAdd`]],
  ["auth/user/get", [`${AUTH}/UserGet`]],
  ["auth/user/list", [`${AUTH}/UserList`]],
  ["auth/user/delete", [`${AUTH}/UserDelete`]],
  ["auth/user/changepw", [`${AUTH}/UserChangePassword`]],
  ["auth/user/grant", [`${AUTH}/UserGrantRole`]],
  ["auth/user/revoke", [`${AUTH}/UserRevokeRole`]],
  ["auth/role/add", [`${AUTH}/RoleAdd`]],
  ["auth/role/get", [`${AUTH}/RoleGet`]],
  ["auth/role/list", [`${AUTH}/RoleList`]],
  ["auth/role/delete", [`${AUTH}/RoleDelete`]],
  ["auth/role/grant", [`${AUTH}/RoleGrantPermission`]],
  ["auth/role/revoke", [`${AUTH}/RoleRevokePermission`]],
  ["lock/lock", ["/v3lockpb.Lock/Lock"]],
  ["lock/unlock", ["/v3lockpb.Lock/Unlock"]],
  ["election/campaign", ["/v3electionpb.Election/Campaign"]],
  ["election/proclaim", ["/v3electionpb.Election/Proclaim"]],
  ["election/leader", ["/v3electionpb.Election/Leader"]],
  ["election/observe", ["/v3electionpb.Election/Observe", "answers"]],
  ["election/resign", ["/v3electionpb.Election/Resign"]],
]);

/** Paths that etcd 3.4 does not have. */
const NEW_ROUTES: ReadonlyMap<string, Route> = new Map<string, Route>([
  ["maintenance/hashkv", [`${MAINTENANCE}/HashKV`]],
  ["maintenance/downgrade", [`${MAINTENANCE}/Downgrade`]],
  ["auth/status", [`${AUTH}/AuthStatus`]],
]);

/** The method of a path below `/v3/`; undefined if the release does not have it. */
export function routeOf(path: string, line: EtcdLine): Route | undefined {
  return ROUTES.get(path) ?? (line === "3.4" ? undefined : NEW_ROUTES.get(path));
}
