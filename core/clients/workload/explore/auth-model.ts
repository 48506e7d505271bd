import type {
  AuthHeader,
  AuthResult,
  KeyValue,
  LeaseId,
  Permission,
  RequestOp,
  V3Request,
  V3Write,
} from "../../../models/etcd/index.js";

/** Users with their roles, and roles with their permissions. Immutable. */
export interface AuthState {
  readonly enabled: boolean;
  /** Counts changes from 1. */
  readonly revision: number;
  readonly users: ReadonlyMap<string, ReadonlySet<string>>;
  readonly roles: ReadonlyMap<string, readonly Permission[]>;
  readonly passwords: ReadonlyMap<string, string>;
}

export const NO_AUTH: AuthState = {
  enabled: false,
  revision: 1,
  users: new Map(),
  roles: new Map(),
  passwords: new Map(),
};

export const DENIED = "etcdserver: permission denied";
export const NO_USER = "etcdserver: user name is empty";
const OLD = "etcdserver: revision of auth store is old";
const NO_SUCH_USER = "etcdserver: user name not found";
const NO_SUCH_ROLE = "etcdserver: role name not found";
const ROOT = "root";

/** The state after a change of users or roles, or the text of an error. Null for requests that this model leaves out. */
export function changeAccess(state: AuthState, write: V3Write): AuthState | string | null {
  const { users, roles, passwords } = state;
  const revision = state.revision + 1;
  switch (write.op) {
    case "auth-enable": {
      const granted = users.get(ROOT);
      if (state.enabled) return state;
      if (granted === undefined) return "etcdserver: root user does not exist";
      if (!granted.has(ROOT)) return "etcdserver: root user does not have root role";
      return { ...state, enabled: true };
    }
    case "auth-disable":
      return state.enabled ? { ...state, revision, enabled: false } : state;
    case "auth-user-add":
      if (users.has(write.name)) return "etcdserver: user name already exists";
      return {
        ...state,
        revision,
        users: new Map(users).set(write.name, new Set()),
        passwords: new Map(passwords).set(write.name, write.password),
      };
    case "auth-user-delete":
      if (!users.has(write.name)) return NO_SUCH_USER;
      return { ...state, revision, users: without(users, write.name) };
    case "auth-user-change-password":
      if (!users.has(write.name)) return NO_SUCH_USER;
      return {
        ...state,
        revision,
        passwords: new Map(passwords).set(write.name, write.password),
      };
    case "auth-role-add":
      if (roles.has(write.name)) return "etcdserver: role name already exists";
      return { ...state, revision, roles: new Map(roles).set(write.name, []) };
    case "auth-role-delete": {
      if (!roles.has(write.role)) return NO_SUCH_ROLE;
      // Whoever had the role loses it, also if it is added again.
      const after = [...users].map(
        ([name, granted]) =>
          [name, new Set([...granted].filter((one) => one !== write.role))] as const,
      );
      return { ...state, revision, users: new Map(after), roles: without(roles, write.role) };
    }
    case "auth-user-grant-role": {
      const granted = users.get(write.user);
      if (granted === undefined) return NO_SUCH_USER;
      if (write.role !== ROOT && !roles.has(write.role)) return NO_SUCH_ROLE;
      if (granted.has(write.role)) return state;
      const after = new Map(users).set(write.user, new Set([...granted, write.role]));
      return { ...state, revision, users: after };
    }
    case "auth-user-revoke-role": {
      if (!users.has(write.name)) return NO_SUCH_USER;
      const granted = new Set(users.get(write.name));
      if (!granted.delete(write.role)) return "etcdserver: role is not granted to the user";
      return { ...state, revision, users: new Map(users).set(write.name, granted) };
    }
    case "auth-role-grant-permission": {
      const { key, rangeEnd } = write.permission;
      const rest = roles.get(write.name)?.filter((one) => !isSameRange(one, key, rangeEnd));
      if (rest === undefined) return NO_SUCH_ROLE;
      const after = new Map(roles).set(write.name, [...rest, write.permission]);
      return { ...state, revision, roles: after };
    }
    case "auth-role-revoke-permission": {
      const before = roles.get(write.role);
      if (before === undefined) return NO_SUCH_ROLE;
      const rest = before.filter((one) => !isSameRange(one, write.key, write.rangeEnd));
      if (rest.length === before.length) {
        return "etcdserver: permission is not granted to the role";
      }
      return { ...state, revision, roles: new Map(roles).set(write.role, rest) };
    }
    default:
      return null;
  }
}

function without<Value>(map: ReadonlyMap<string, Value>, key: string): Map<string, Value> {
  return new Map([...map].filter(([name]) => name !== key));
}

/** The reply to a question about users and roles, or the text of an error. Null for other requests. */
export function readAccess({ users, roles }: AuthState, read: V3Write): AuthResult | string | null {
  const { op } = read;
  switch (op) {
    case "auth-user-get": {
      const granted = users.get(read.name);
      return granted === undefined ? NO_SUCH_USER : { op, roles: [...granted].sort() };
    }
    case "auth-role-get": {
      const permissions = roles.get(read.role);
      if (permissions === undefined) return NO_SUCH_ROLE;
      return { op, permissions: [...permissions].sort((a, b) => (a.key < b.key ? -1 : 1)) };
    }
    case "auth-user-list":
      return { op, users: [...users.keys()].sort() };
    case "auth-role-list":
      return { op, roles: [...roles.keys()].sort() };
    default:
      return null;
  }
}

/** Why somebody can't log in, as an error text; null if the password is right. */
export function loginRefusal(
  { enabled, users, passwords }: AuthState,
  name: string,
  password: string,
): string | null {
  if (!enabled) return "etcdserver: authentication is not enabled";
  const isRight = users.has(name) && passwords.get(name) === password;
  return isRight ? null : "etcdserver: authentication failed, invalid user ID or password";
}

function isSameRange(permission: Permission, key: string, rangeEnd: string): boolean {
  return permission.key === key && permission.rangeEnd === rangeEnd;
}

/** Everybody may see their own roles. */
function isAboutOneself(auth: AuthState, request: V3Request | V3Write, user: string): boolean {
  if (request.op === "auth-user-get") return request.name === user;
  return request.op === "auth-role-get" && auth.users.get(user)?.has(request.role) === true;
}

/** A range of keys that a request reads or writes. */
interface Need {
  readonly type: "read" | "write";
  readonly key: string;
  readonly rangeEnd?: string | undefined;
}

/**
 * Why a user may not make a request, as an error text, or null. `header` has the user, and the revision of users and roles
 * at which the request was accepted. Source: etcd's guide to authentication, and auth/store.go for the order of the checks.
 */
export function refusalFor(
  auth: AuthState,
  keys: ReadonlyMap<string, KeyValue>,
  request: V3Request | V3Write,
  header: AuthHeader | null,
): string | null {
  if (!auth.enabled) return null;
  const user = header?.user ?? "";
  const isRoot = auth.users.get(user)?.has(ROOT) === true;
  if (request.op.startsWith("auth-")) {
    if (isRoot || isAboutOneself(auth, request, user)) return null;
    if (user === "") return NO_USER;
    return auth.users.has(user) ? DENIED : NO_SUCH_USER;
  }
  const isOfLease = request.op.startsWith("lease-");
  if (isRoot && isOfLease) return null;
  const needs = needsOf(request, keys);
  if (needs.length === 0) return null;
  if (header === null || user === "") return NO_USER;
  if (header.revision < auth.revision) return OLD;
  return isRoot || needs.every((need) => isPermitted(auth, user, need)) ? null : DENIED;
}

function needsOf(request: V3Request | V3Write, keys: ReadonlyMap<string, KeyValue>): Need[] {
  switch (request.op) {
    case "kv-range":
    case "kv-put":
    case "kv-delete-range":
    case "kv-txn":
      return needsOfOp(request, keys);
    case "lease-revoke":
    case "lease-keep-alive":
      return attachedTo(request.id, keys, "write");
    case "lease-time-to-live":
      return request.keys === true ? attachedTo(request.id, keys, "read") : [];
    default:
      return [];
  }
}

/** A transaction needs the permissions of both its branches, whichever is taken. */
function needsOfOp(op: RequestOp, keys: ReadonlyMap<string, KeyValue>): Need[] {
  switch (op.op) {
    case "kv-range":
      return [{ type: "read", key: op.key, rangeEnd: op.rangeEnd }];
    case "kv-put":
    case "kv-delete-range": {
      const rangeEnd = op.op === "kv-put" ? undefined : op.rangeEnd;
      const needs: Need[] = [{ type: "write", key: op.key, rangeEnd }];
      // A put with a lease may extend the life of the other keys.
      if (op.op === "kv-put" && op.lease) needs.push(...attachedTo(op.lease, keys, "write"));
      if (op.prevKv === true) needs.push({ type: "read", key: op.key, rangeEnd });
      return needs;
    }
    case "kv-txn": {
      const compared = op.compare.map(
        ({ key, rangeEnd }): Need => ({ type: "read", key, rangeEnd }),
      );
      return [
        ...compared,
        ...[...op.success, ...op.failure].flatMap((one) => needsOfOp(one, keys)),
      ];
    }
  }
}

function attachedTo(
  id: LeaseId,
  keys: ReadonlyMap<string, KeyValue>,
  type: "read" | "write",
): Need[] {
  const attached = [...keys.values()].filter(({ lease }) => lease === id);
  return attached.map(({ key }) => ({ type, key }));
}

/** Comes after every key. */
const END = "\u{10ffff}";

/** Whether the permissions of all roles of a user together cover a range. */
function isPermitted({ users, roles }: AuthState, user: string, need: Need): boolean {
  const permissions = [...(users.get(user) ?? [])]
    .flatMap((role) => roles.get(role) ?? [])
    .filter(({ type }) => type === need.type || type === "read-write");
  const wanted = boundsOf(need.key, need.rangeEnd);
  // Moves on through the range as long as a permission continues where the others end.
  let covered = wanted.from;
  for (;;) {
    const next = permissions
      .map(({ key, rangeEnd }) => boundsOf(key, rangeEnd))
      .find(({ from, to }) => from <= covered && to > covered);
    if (next === undefined) return false;
    covered = next.to;
    if (covered >= wanted.to) return true;
  }
}

function boundsOf(key: string, rangeEnd = ""): { readonly from: string; readonly to: string } {
  if (rangeEnd === "") return { from: key, to: `${key}\0` };
  return { from: key, to: rangeEnd === "\0" ? END : rangeEnd };
}
