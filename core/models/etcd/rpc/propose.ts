import type { Micros } from "../../../kernel/index.js";
import { STEP_ERROR_TEXT } from "../../raft/index.js";
import type { Caller, V3Failure, V3Write } from "../api/index.js";
import { v3Failure } from "../api/index.js";
import type { AfterApply, EtcdState, Running } from "../server/index.js";
import {
  APPLY_LAG_MAX,
  callerHeader,
  type EtcdOut,
  LIMIT_ERROR,
  newOrigin,
  proposeFor,
  reply,
} from "../server/index.js";
import type { LogData } from "../storage/index.js";
import { requestBytes } from "./request-size.js";

/**
 * The log entry for a write, or the reason why the member does not propose it. The checks are in etcd's
 * order: applying lags behind, the token is invalid, the request is too large.
 */
export function admit(
  state: EtcdState,
  run: Running,
  caller: Caller,
  write: V3Write,
  now: Micros,
): Extract<LogData, { readonly kind: "v3" }> | V3Failure {
  const { profile, requestBytesMax } = state.config;
  const lag = run.node.log.committed - run.stores.applied.index;
  if (lag > APPLY_LAG_MAX) return LIMIT_ERROR.tooManyRequests;
  // Since 3.5 a login ignores the token of the request, which may be an old one.
  const isLogin = write.op === "authenticate" && profile.loginForAll;
  const auth = isLogin ? null : callerHeader(run, profile, caller, now);
  if (auth !== null && "ok" in auth) return auth;
  if (requestBytes(write, auth, run.memberId) > requestBytesMax) return LIMIT_ERROR.tooLarge;
  return { kind: "v3", origin: newOrigin(run), write, ...(auth && { auth }) };
}

/** Proposes a write of the v3 API. The caller gets a reply once it is applied, or if raft drops it. */
export function proposeV3(
  state: EtcdState,
  run: Running,
  caller: Caller,
  write: V3Write,
  now: Micros,
  out: EtcdOut,
  after?: AfterApply,
): void {
  const data = admit(state, run, caller, write, now);
  if ("ok" in data) {
    reply(caller, data, true, out);
    return;
  }
  const { origin } = data;
  const isRaw = write.op === "alarm" && state.config.profile.rawMaintenanceErrors;
  const purpose = isRaw ? "v3-raw" : "v3";
  const error = proposeFor(state, run, caller, purpose, data, now, out, after);
  if (error === null) return;
  run.requests.delete(origin.request);
  reply(caller, v3Failure("Unknown", STEP_ERROR_TEXT[error]), true, out);
}
