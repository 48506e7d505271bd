import type { Alarm, Member, Permission } from "../api/index.js";
import type { AuthRole, AuthUser } from "../auth/index.js";
import type { Password } from "../auth/store.js";
import type { LessorImage } from "../lease/index.js";
import type { MvccImage, Row } from "../mvcc/index.js";
import {
  ALARMS,
  type BackendBucket,
  type BackendContent,
  type BackendRow,
  PERMISSIONS,
} from "../storage/backend-rows.js";
import { bigEndian } from "../storage/proto-bytes.js";
import {
  bytesOf,
  type Fields,
  fromBigEndian,
  idOf,
  intOf,
  readFields,
  utf8Text,
} from "./read-proto.js";

/**
 * Parses the buckets of a database.
 *
 * @throws Error if a row is not in etcd's format
 */
export function contentOf(buckets: readonly BackendBucket[]): BackendContent {
  const rowsOf = (name: string): readonly BackendRow[] =>
    buckets.find((bucket) => bucket.name === name)?.rows ?? [];
  const meta = new Map(rowsOf("meta"));
  const auth = new Map(rowsOf("auth"));
  const cluster = new Map(rowsOf("cluster"));
  return {
    mvcc: mvccFrom(rowsOf("key"), meta),
    lessor: { leases: rowsOf("lease").map(([, value]) => leaseFrom(readFields(value))) },
    membership: {
      members: rowsOf("members").map(([key, value]) => memberFrom(key, value)),
      removed: rowsOf("members_removed").map(([key]) => key.padStart(16, "0")),
    },
    auth: {
      enabled: auth.get("authEnabled") === "\x01",
      revision: Number(fromBigEndian(auth.get("authRevision") ?? bigEndian(1))),
      users: rowsOf("authUsers").map(([, value]) => userFrom(readFields(value))),
      roles: rowsOf("authRoles").map(([, value]) => roleFrom(readFields(value))),
    },
    alarms: rowsOf("alarm").map(([key]) => alarmFrom(readFields(key))),
    clusterVersion: cluster.get("clusterVersion") ?? "",
    downgradeTarget: downgradeFrom(cluster.get("downgrade")),
    consistentIndex: Number(fromBigEndian(meta.get("consistent_index") ?? bigEndian(0))),
    term: Number(fromBigEndian(meta.get("term") ?? bigEndian(0))),
  };
}

/**
 * A compaction that was scheduled but not finished counts as done, because etcd finishes it at the next
 * start.
 */
function mvccFrom(rows: readonly BackendRow[], meta: ReadonlyMap<string, string>): MvccImage {
  const compacted = (name: string): number => {
    const bytes = meta.get(name);
    return bytes === undefined ? -1 : Number(fromBigEndian(bytes));
  };
  const compactRevision = Math.max(
    compacted("finishedCompactRev"),
    compacted("scheduledCompactRev"),
  );
  const read = rows.map(rowFrom);
  const revision = Math.max(1, compactRevision, read.at(-1)?.main ?? 0);
  return { revision, compactRevision, rows: read };
}

function rowFrom([key, value]: BackendRow): Row {
  const fields = readFields(value);
  const row = {
    main: Number(fromBigEndian(key)),
    sub: Number(fromBigEndian(key.slice(9))),
    key: bytesOf(fields, 1),
  };
  if (key.length > 17) return { ...row, kv: null };
  const kv = {
    key: row.key,
    createRevision: intOf(fields, 2),
    modRevision: intOf(fields, 3),
    version: intOf(fields, 4),
    value: bytesOf(fields, 5),
    lease: idOf(fields, 6),
  };
  return { ...row, kv };
}

function leaseFrom(fields: Fields): LessorImage["leases"][number] {
  return { id: idOf(fields, 1), ttl: intOf(fields, 2), remainingTtl: intOf(fields, 3) };
}

function memberFrom(key: string, value: string): Member {
  const parsed: unknown = JSON.parse(utf8Text(value));
  const fields = parsed !== null && typeof parsed === "object" ? parsed : {};
  const texts = (list: unknown): string[] =>
    Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];
  return {
    // Taken from the key, because a JavaScript number cannot hold the id in the JSON.
    id: key.padStart(16, "0"),
    name: "name" in fields && typeof fields.name === "string" ? fields.name : "",
    peerUrls: texts("peerURLs" in fields ? fields.peerURLs : []),
    clientUrls: texts("clientURLs" in fields ? fields.clientURLs : []),
    learner: "isLearner" in fields && fields.isLearner === true,
  };
}

function userFrom(fields: Fields): AuthUser {
  const options = readFields(bytesOf(fields, 4));
  const hash: Password = { kind: "hash", bytes: bytesOf(fields, 2) };
  return {
    name: utf8Text(bytesOf(fields, 1)),
    password: intOf(options, 1) === 0 ? hash : null,
    roles: (fields.texts.get(3) ?? []).map(utf8Text),
  };
}

function roleFrom(fields: Fields): AuthRole {
  const permissions = (fields.texts.get(2) ?? []).map((bytes): Permission => {
    const inner = readFields(bytes);
    const type = PERMISSIONS[intOf(inner, 1)] ?? "read";
    return { type, key: bytesOf(inner, 2), rangeEnd: bytesOf(inner, 3) };
  });
  return { name: utf8Text(bytesOf(fields, 1)), permissions };
}

function alarmFrom(fields: Fields): Alarm {
  return {
    member: idOf(fields, 1).padStart(16, "0"),
    alarm: ALARMS[intOf(fields, 2)] ?? "none",
  };
}

function downgradeFrom(json: string | undefined): string {
  const parsed: unknown = json === undefined ? null : JSON.parse(utf8Text(json));
  if (parsed === null || typeof parsed !== "object") return "";
  const isOn = "enabled" in parsed && parsed.enabled === true;
  return isOn && "target-version" in parsed ? String(parsed["target-version"]) : "";
}
