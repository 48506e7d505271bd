import type { Alarm, AlarmType, EtcdProfile, Member, Permission } from "../api/index.js";
import type { AuthImage, AuthRole, AuthUser } from "../auth/index.js";
import type { LessorImage } from "../lease/index.js";
import type { MvccImage, Row } from "../mvcc/index.js";
import { crc32c } from "../mvcc/index.js";
import type { MembershipImage } from "./membership.js";
import { bigEndian, bytesField, idField, intField, messageOf, utf8Bytes } from "./proto-bytes.js";
import type { StoreImage } from "./snapshot.js";

/** Key and value as byte strings, with one character for each byte. */
export type BackendRow = readonly [key: string, value: string];

/** A bucket of etcd's database; rows by key, ascending. */
export interface BackendBucket {
  readonly name: string;
  readonly rows: readonly BackendRow[];
}

/**
 * The content of etcd's database by bucket (etcd 3.6 server/storage/schema): everything but the v2 store.
 * Passwords are left out, because bcrypt hashes are not modelled; hashes that came from a real etcd are kept.
 */
export function bucketsOf(
  image: StoreImage,
  profile: Pick<EtcdProfile, "line">,
): readonly BackendBucket[] {
  const { mvcc, lessor, membership, auth, alarms } = image;
  const buckets = new Map<string, BackendRow[]>([
    ["alarm", alarms.map((alarm) => [alarmBytes(alarm), ""])],
    ["auth", authRows(auth)],
    ["authRoles", auth.roles.map((role) => [utf8Bytes(role.name), roleBytes(role)])],
    ["authUsers", auth.users.map((user) => [utf8Bytes(user.name), userBytes(user)])],
    ["cluster", clusterRows(image)],
    ["key", mvcc.rows.map((row) => [rowKey(row), keyValueBytes(row)])],
    [
      "lease",
      lessor.leases.map((lease) => [bigEndian(BigInt(`0x${lease.id}`)), leaseBytes(lease)]),
    ],
    ["members", membership.members.map((member) => [memberKey(member.id), memberJson(member)])],
    ["members_removed", membership.removed.map((id) => [memberKey(id), "removed"])],
    ["meta", metaRows(image, profile)],
  ]);
  return [...buckets].map(([name, rows]) => ({
    name,
    rows: rows.sort(([left], [right]) => (left < right ? -1 : 1)),
  }));
}

function metaRows({ applied, mvcc, membership }: StoreImage, { line }: Pick<EtcdProfile, "line">) {
  const rows: BackendRow[] = [["consistent_index", bigEndian(applied.index)]];
  if (mvcc.compactRevision >= 0) {
    const revision = revisionBytes(mvcc.compactRevision, 0);
    rows.push(["finishedCompactRev", revision], ["scheduledCompactRev", revision]);
  }
  if (line === "3.4") return rows;
  rows.push(["term", bigEndian(applied.term)], ["confState", confStateJson(membership)]);
  rows.push(["storageVersion", "3.6.0"]);
  return rows;
}

function confStateJson({ members }: MembershipImage): string {
  const ids = (learner: boolean): string =>
    members
      .filter((member) => member.learner === learner)
      .map(({ id }) => BigInt(`0x${id}`).toString())
      .join(",");
  const learners = ids(true);
  const some = learners === "" ? "" : `"learners":[${learners}],`;
  return `{"voters":[${ids(false)}],${some}"auto_leave":false}`;
}

function clusterRows({ clusterVersion, downgradeTarget }: StoreImage): BackendRow[] {
  const rows: BackendRow[] = [];
  if (clusterVersion !== "") rows.push(["clusterVersion", clusterVersion]);
  if (downgradeTarget !== "") {
    rows.push(["downgrade", JSON.stringify({ "target-version": downgradeTarget, enabled: true })]);
  }
  return rows;
}

function authRows({ enabled, revision }: AuthImage): BackendRow[] {
  const rows: BackendRow[] = [["authRevision", bigEndian(revision)]];
  if (enabled) rows.push(["authEnabled", "\x01"]);
  return rows;
}

function userBytes({ name, password, roles }: AuthUser): string {
  const hash = password?.kind === "hash" ? password.bytes : "";
  return (
    bytesField(1, utf8Bytes(name)) +
    bytesField(2, hash) +
    roles.map((role) => messageOf(3, utf8Bytes(role))).join("") +
    messageOf(4, intField(1, password === null ? 1 : 0))
  );
}

function roleBytes({ name, permissions }: AuthRole): string {
  const inner = permissions.map(({ type, key, rangeEnd }) =>
    messageOf(
      2,
      intField(1, PERMISSIONS.indexOf(type)) + bytesField(2, key) + bytesField(3, rangeEnd),
    ),
  );
  return bytesField(1, utf8Bytes(name)) + inner.join("");
}

/** In the order of authpb.Permission_Type. */
export const PERMISSIONS = ["read", "write", "read-write"] as const satisfies Permission["type"][];

/** In the order of etcdserverpb.AlarmType. */
export const ALARMS = ["none", "nospace", "corrupt"] as const satisfies AlarmType[];

function alarmBytes({ member, alarm }: Alarm): string {
  return idField(1, member) + intField(2, ALARMS.indexOf(alarm));
}

function leaseBytes({ id, ttl, remainingTtl }: LessorImage["leases"][number]): string {
  return idField(1, id) + intField(2, ttl) + intField(3, remainingTtl);
}

/** Go prints ids without leading zeros. */
function memberKey(id: string): string {
  return BigInt(`0x${id}`).toString(16);
}

/** A member in the JSON of Go's encoding/json: ids are 64-bit numbers, and empty fields are omitted. */
function memberJson({ id, name, peerUrls, clientUrls, learner }: Member): string {
  const fields = [`"id":${BigInt(`0x${id}`)}`, `"peerURLs":${goJson(peerUrls)}`];
  if (learner) fields.push(`"isLearner":true`);
  if (name !== "") fields.push(`"name":${goJson(name)}`);
  if (clientUrls.length > 0) fields.push(`"clientURLs":${goJson(clientUrls)}`);
  return `{${fields.join(",")}}`;
}

function goJson(value: string | readonly string[]): string {
  const escaped = (text: string): string => `\\u00${text.charCodeAt(0).toString(16)}`;
  return utf8Bytes(JSON.stringify(value).replace(/[<>&]/g, escaped));
}

/** The key of a row: revision, "_", number within the revision, and "t" for a deletion. */
function rowKey({ main, sub, kv }: Row): string {
  return revisionBytes(main, sub) + (kv === null ? "t" : "");
}

function revisionBytes(main: number, sub: number): string {
  return `${bigEndian(main)}_${bigEndian(sub)}`;
}

function keyValueBytes({ key, kv }: Row): string {
  if (kv === null) return bytesField(1, key);
  return (
    bytesField(1, key) +
    intField(2, kv.createRevision) +
    intField(3, kv.modRevision) +
    intField(4, kv.version) +
    bytesField(5, kv.value) +
    idField(6, kv.lease)
  );
}

/** Changes without a client request, so etcd's hash skips them. */
const NOT_HASHED: readonly string[] = ["consistent_index", "term", "storageVersion"];

/** etcd's Hash of a whole database: names of buckets, keys and values. */
export function hashOfBuckets(buckets: readonly BackendBucket[]): number {
  return crc32c(
    buckets.flatMap(({ name, rows }) => {
      const isHashed = ([key]: BackendRow): boolean => name !== "meta" || !NOT_HASHED.includes(key);
      return [name, ...rows.filter(isHashed).flat()];
    }),
  );
}

/** The content of a database that a new cluster can start with. */
export interface BackendContent {
  readonly mvcc: MvccImage;
  readonly lessor: LessorImage;
  readonly membership: MembershipImage;
  readonly auth: AuthImage;
  readonly alarms: readonly Alarm[];
  readonly clusterVersion: string;
  readonly downgradeTarget: string;
  readonly consistentIndex: number;
  readonly term: number;
}
