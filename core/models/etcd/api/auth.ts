/** A role's permission for a range of keys. `rangeEnd` is that of a range request. */
export interface Permission {
  readonly type: "read" | "write" | "read-write";
  readonly key: string;
  readonly rangeEnd: string;
}

/** Writes of etcd's Auth service, as the log stores them. Passwords are plain text, as in etcd 3.4's log. */
export type AuthWrite =
  | { readonly op: "auth-enable" }
  | { readonly op: "auth-disable" }
  | {
      readonly op: "auth-user-add";
      readonly name: string;
      readonly password: string;
      /** A user without a password cannot log in. */
      readonly noPassword?: boolean;
    }
  | { readonly op: "auth-user-delete"; readonly name: string }
  | { readonly op: "auth-user-change-password"; readonly name: string; readonly password: string }
  | { readonly op: "auth-user-grant-role"; readonly user: string; readonly role: string }
  | { readonly op: "auth-user-revoke-role"; readonly name: string; readonly role: string }
  | { readonly op: "auth-role-add"; readonly name: string }
  | { readonly op: "auth-role-delete"; readonly role: string }
  | {
      readonly op: "auth-role-grant-permission";
      readonly name: string;
      readonly permission: Permission;
    }
  | {
      readonly op: "auth-role-revoke-permission";
      readonly role: string;
      readonly key: string;
      readonly rangeEnd: string;
    };

/** Reads of etcd's Auth service. They go through the log too, so that they are linearizable. */
export type AuthRead =
  /** Since etcd 3.5. */
  | { readonly op: "auth-status" }
  | { readonly op: "auth-user-get"; readonly name: string }
  | { readonly op: "auth-user-list" }
  | { readonly op: "auth-role-get"; readonly role: string }
  | { readonly op: "auth-role-list" };

export interface AuthenticateRequest {
  readonly op: "authenticate";
  readonly name: string;
  readonly password: string;
}

export type AuthRequest = AuthWrite | AuthRead | AuthenticateRequest;

/** The user of a log entry, as determined by the member that received the request. */
export interface AuthHeader {
  readonly user: string;
  /** Revision of the auth store when the token was checked. */
  readonly revision: number;
}

export type AuthResult =
  | { readonly op: AuthWrite["op"] }
  | { readonly op: "auth-status"; readonly enabled: boolean; readonly authRevision: number }
  | { readonly op: "authenticate"; readonly token: string }
  | { readonly op: "auth-user-get"; readonly roles: readonly string[] }
  | { readonly op: "auth-user-list"; readonly users: readonly string[] }
  | { readonly op: "auth-role-get"; readonly permissions: readonly Permission[] }
  | { readonly op: "auth-role-list"; readonly roles: readonly string[] };
