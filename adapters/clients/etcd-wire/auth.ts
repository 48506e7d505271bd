import type { AuthRequest, AuthWrite, Permission } from "../../../core/models/etcd/index.js";
import type { Call, CallRequest, Calls } from "./calls.js";
import {
  bytes,
  bytesAt,
  choiceAt,
  flagAt,
  messageAt,
  present,
  textAt,
  type Wire,
} from "./fields.js";

/** A method that changes users, roles or settings. Its response has only a header. */
function change<Op extends AuthWrite["op"]>(
  method: string,
  readRequest: (message: Wire) => CallRequest<Op>,
) {
  return {
    path: `/etcdserverpb.Auth/${method}`,
    readRequest,
    writeResult: (): Wire => ({}),
  };
}

const userAdd: Call<"auth-user-add"> = change("UserAdd", (message) => ({
  op: "auth-user-add",
  name: textAt(message, "name"),
  password: textAt(message, "password"),
  ...present({ noPassword: flagAt(messageAt(message, "options") ?? {}, "no_password") }),
}));

const PERMISSIONS = {
  READ: "read",
  WRITE: "write",
  READWRITE: "read-write",
} as const satisfies Record<string, Permission["type"]>;

export function permissionMessage(permission: Permission): Wire {
  return {
    permType: permission.type === "read-write" ? "READWRITE" : permission.type.toUpperCase(),
    key: bytes(permission.key),
    range_end: bytes(permission.rangeEnd),
  };
}

export function readPermission(message: Wire): Permission {
  return {
    type: choiceAt<Permission["type"]>(message, "permType", PERMISSIONS, "read"),
    key: bytesAt(message, "key"),
    rangeEnd: bytesAt(message, "range_end"),
  };
}

/** Service Auth. */
export const authCalls: Calls<AuthRequest["op"]> = {
  "auth-enable": change("AuthEnable", () => ({ op: "auth-enable" })),
  "auth-disable": change("AuthDisable", () => ({ op: "auth-disable" })),
  "auth-status": {
    path: "/etcdserverpb.Auth/AuthStatus",
    readRequest: () => ({ op: "auth-status" }),
    writeResult: (result) => ({
      enabled: result.enabled,
      authRevision: String(result.authRevision),
    }),
  },
  authenticate: {
    path: "/etcdserverpb.Auth/Authenticate",
    readRequest: (message) => ({
      op: "authenticate",
      name: textAt(message, "name"),
      password: textAt(message, "password"),
    }),
    writeResult: ({ token }) => ({ token }),
  },
  "auth-user-add": userAdd,
  "auth-user-get": {
    path: "/etcdserverpb.Auth/UserGet",
    readRequest: (message) => ({ op: "auth-user-get", name: textAt(message, "name") }),
    writeResult: ({ roles }) => ({ roles }),
  },
  "auth-user-list": {
    path: "/etcdserverpb.Auth/UserList",
    readRequest: () => ({ op: "auth-user-list" }),
    writeResult: ({ users }) => ({ users }),
  },
  "auth-user-delete": change("UserDelete", (message) => ({
    op: "auth-user-delete",
    name: textAt(message, "name"),
  })),
  "auth-user-change-password": change("UserChangePassword", (message) => ({
    op: "auth-user-change-password",
    name: textAt(message, "name"),
    password: textAt(message, "password"),
  })),
  "auth-user-grant-role": change("UserGrantRole", (message) => ({
    op: "auth-user-grant-role",
    user: textAt(message, "user"),
    role: textAt(message, "role"),
  })),
  "auth-user-revoke-role": change("UserRevokeRole", (message) => ({
    op: "auth-user-revoke-role",
    name: textAt(message, "name"),
    role: textAt(message, "role"),
  })),
  "auth-role-add": change("RoleAdd", (message) => ({
    op: "auth-role-add",
    name: textAt(message, "name"),
  })),
  "auth-role-get": {
    path: "/etcdserverpb.Auth/RoleGet",
    readRequest: (message) => ({ op: "auth-role-get", role: textAt(message, "role") }),
    writeResult: (result) => ({ perm: result.permissions.map(permissionMessage) }),
  },
  "auth-role-list": {
    path: "/etcdserverpb.Auth/RoleList",
    readRequest: () => ({ op: "auth-role-list" }),
    writeResult: ({ roles }) => ({ roles }),
  },
  "auth-role-delete": change("RoleDelete", (message) => ({
    op: "auth-role-delete",
    role: textAt(message, "role"),
  })),
  "auth-role-grant-permission": change("RoleGrantPermission", (message) => ({
    op: "auth-role-grant-permission",
    name: textAt(message, "name"),
    permission: readPermission(messageAt(message, "perm") ?? {}),
  })),
  "auth-role-revoke-permission": change("RoleRevokePermission", (message) => ({
    op: "auth-role-revoke-permission",
    role: textAt(message, "role"),
    key: bytesAt(message, "key"),
    rangeEnd: bytesAt(message, "range_end"),
  })),
};
