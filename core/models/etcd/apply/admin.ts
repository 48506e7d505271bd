import type { Micros } from "../../../kernel/index.js";
import type { V3Failure, V3Write } from "../api/index.js";
import {
  AUTH_ERROR,
  assignToken,
  changeAuth,
  disableTokens,
  enableTokens,
  readAuth,
  voidTokensOf,
} from "../auth/index.js";
import type { Running, V3Result } from "../server/index.js";
import { type AuthCheck, adminRefusal } from "../server/index.js";
import { applyAlarm } from "../storage/index.js";

/** Log entries about users, roles, logins and alarms. */
export type AdminWrite = Extract<
  V3Write,
  { readonly op: `auth-${string}` | "authenticate" | "alarm" }
>;

/** The position of an entry, for what does not depend on the stores alone. */
export interface EntryPlace {
  readonly index: number;
  /** False if the entry is replayed after a restart. */
  readonly isNews: boolean;
  readonly now: Micros;
}

/** Applies a change of users, roles, logins or alarms. */
export function applyAdmin(
  run: Running,
  { profile }: Pick<AuthCheck, "profile">,
  write: AdminWrite,
  place: EntryPlace,
): V3Result | V3Failure {
  const { auth } = run.stores;
  switch (write.op) {
    case "alarm":
      return { op: "alarm", alarms: applyAlarm(run, profile, write) };
    case "authenticate":
      return login(run, profile.tokenOfEntryBefore, write, place);
    case "auth-status":
    case "auth-user-get":
    case "auth-user-list":
    case "auth-role-get":
    case "auth-role-list":
      return readAuth(auth, write, profile);
    default: {
      const result = changeAuth(auth, write, profile);
      if (!("ok" in result)) followUp(run, write, place.now);
      return result;
    }
  }
}

/** Every member records the token, so the client can use it with any of them. */
function login(
  run: Running,
  ofEntryBefore: boolean,
  { name, token: letters }: Extract<V3Write, { readonly op: "authenticate" }>,
  { index, isNews, now }: EntryPlace,
): V3Result | V3Failure {
  const { auth } = run.stores;
  if (!auth.enabled) return AUTH_ERROR.notEnabled;
  const user = auth.users.get(name);
  if (user === undefined || user.password === null) return AUTH_ERROR.failed;
  const token = `${letters}.${ofEntryBefore ? index - 1 : index}`;
  if (isNews) assignToken(run.tokens, token, name, now);
  return { op: "authenticate", token };
}

/** Updates the tokens after a change of users. */
function followUp({ tokens }: Running, write: AdminWrite, now: Micros): void {
  switch (write.op) {
    case "auth-enable":
      enableTokens(tokens, now);
      return;
    case "auth-disable":
      disableTokens(tokens);
      return;
    case "auth-user-delete":
    case "auth-user-change-password":
      voidTokensOf(tokens, write.name);
  }
}

/** The checks for root-only requests, which come before those of alarms; null if the request is allowed. */
export function rootRefusal({ stores, header }: AuthCheck, write: V3Write): V3Failure | null {
  switch (write.op) {
    case "auth-enable":
    case "auth-disable":
    case "auth-status":
    case "auth-user-add":
    case "auth-user-delete":
    case "auth-user-change-password":
    case "auth-user-grant-role":
    case "auth-user-revoke-role":
    case "auth-user-list":
    case "auth-role-add":
    case "auth-role-delete":
    case "auth-role-grant-permission":
    case "auth-role-revoke-permission":
    case "auth-role-list":
      return adminRefusal(stores.auth, header);
    default:
      return null;
  }
}

/** Other users than root may read only themselves and their own roles; null if the request is allowed. */
export function ownRefusal({ stores, header }: AuthCheck, write: V3Write): V3Failure | null {
  if (write.op !== "auth-user-get" && write.op !== "auth-role-get") return null;
  const { auth } = stores;
  const isOwn =
    write.op === "auth-user-get"
      ? write.name === header.user
      : auth.users.get(header.user)?.roles.includes(write.role) === true;
  return isOwn ? null : adminRefusal(auth, header);
}
