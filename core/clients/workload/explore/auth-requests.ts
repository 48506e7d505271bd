import type {
  AuthRead,
  AuthWrite,
  ClientReply,
  ClientRequest,
  Permission,
  RequestOp,
  TxnRequest,
  V3Request,
} from "../../../models/etcd/index.js";
import { type V3Knowledge, v3RequestFor } from "./v3-requests.js";

/** Who a client is at the moment. */
export interface Login {
  readonly user: string;
  readonly token: string;
}

const USERS = ["root", "ann", "bob", "cat"] as const;
const ROLES = ["first", "second"] as const;

/** No two begin with the same key, because etcd compares only the first permission of a key. */
const RANGES = [
  { key: "a", rangeEnd: "b" },
  { key: "ab", rangeEnd: "d" },
  { key: "b", rangeEnd: "" },
  { key: "c", rangeEnd: "\0" },
  { key: "d/", rangeEnd: "d0" },
  { key: "\0", rangeEnd: "c" },
] as const;
const TYPES = ["read", "write", "read-write", "read-write"] as const;

/** What every client does first. If another one was faster, it gets errors. */
const SETUP: readonly V3Request[] = [
  ...USERS.map((name): V3Request => ({ op: "auth-user-add", name, password: name })),
  ...ROLES.map((name): V3Request => ({ op: "auth-role-add", name })),
  { op: "auth-user-grant-role", user: "root", role: "root" },
  { op: "auth-user-grant-role", user: "ann", role: "first" },
  { op: "auth-user-grant-role", user: "bob", role: "second" },
  grantFor([0, 0, 0, 2]),
  grantFor([0, 1, 1, 2]),
  grantFor([0, 1, 4, 0]),
  { op: "auth-enable" },
];

/** The request that numbers below 5040 select, for a client that has made `calls` requests before. */
export function authRequestFor(
  choices: readonly number[],
  known: V3Knowledge,
  login: Login | null,
  calls: number,
  value: string,
): V3Request {
  const setup = SETUP[calls];
  if (setup !== undefined) return setup;
  const [kind = 0, first = 0, second = 0, third = 0] = choices;
  const isAnonymous = login === null && kind % 8 > 0;
  if (isAnonymous || kind % 70 === 0) {
    const name = USERS[first % USERS.length] ?? "root";
    return { op: "authenticate", name, password: second % 4 === 0 ? `${name}2` : name };
  }
  // Root changes permissions rather than keys. Others sometimes try.
  if (kind % (login?.user === "root" ? 2 : 20) === 1) return accessChangeFor(choices);
  const request = v3RequestFor([first, second, third, kind, ...choices.slice(4)], known, value);
  return request.op === "kv-txn" ? withoutReads(request) : request;
}

/**
 * Only the member that replies performs the reads of a transaction. etcd checks the permission for them there too, so the
 * others apply a transaction that this one refuses.
 */
function withoutReads({ success, failure, ...txn }: TxnRequest): TxnRequest {
  const rest = (ops: readonly RequestOp[]) => ops.filter(({ op }) => op !== "kv-range");
  return { ...txn, success: rest(success), failure: rest(failure) };
}

/** A change of users or permissions, or a question about them. */
export function accessChangeFor(choices: readonly number[]): AuthWrite | AuthRead {
  const [, first = 0, second = 0, third = 0, fourth = 0] = choices;
  const isRare = third % 2 === 0;
  const role = ROLES[first % ROLES.length] ?? "first";
  const user = USERS[1 + (second % (USERS.length - 1))] ?? "ann";
  const range = RANGES[second % RANGES.length] ?? RANGES[0];
  switch (fourth % 24) {
    case 0:
      return { op: "auth-user-revoke-role", name: user, role };
    case 1:
    case 2:
      return { op: "auth-role-revoke-permission", role, ...range };
    case 3:
    case 4:
      return { op: "auth-user-add", name: user, password: user };
    case 5:
    case 6:
      return { op: "auth-role-add", name: role };
    case 7:
      return isRare ? { op: "auth-user-delete", name: user } : { op: "auth-role-delete", role };
    case 8:
      return {
        op: "auth-user-change-password",
        name: user,
        password: isRare ? `${user}2` : user,
      };
    case 9:
      return isRare ? { op: "auth-user-get", name: user } : { op: "auth-user-list" };
    case 10:
      return isRare ? { op: "auth-role-get", role } : { op: "auth-role-list" };
    case 11:
      return third % 4 === 0 ? { op: "auth-disable" } : { op: "auth-enable" };
    case 12:
    case 13:
    case 14:
    case 15:
    case 16:
      return { op: "auth-user-grant-role", user, role };
    default:
      return grantFor([0, first, second, third]);
  }
}

function grantFor([, first = 0, second = 0, third = 0]: readonly number[]): AuthWrite {
  const type = TYPES[third % TYPES.length] ?? "read";
  const range = RANGES[second % RANGES.length] ?? RANGES[0];
  const permission: Permission = { type, ...range };
  return {
    op: "auth-role-grant-permission",
    name: ROLES[first % ROLES.length] ?? "first",
    permission,
  };
}

/** The login after a reply: a new one, none if the token is no longer valid, or the same. */
export function loginAfter(
  login: Login | null,
  request: ClientRequest,
  reply: ClientReply,
): Login | null {
  if ("header" in reply && reply.result.op === "authenticate" && request.op === "authenticate") {
    return { user: request.name, token: reply.result.token };
  }
  return "code" in reply && reply.code === "Unauthenticated" ? null : login;
}
