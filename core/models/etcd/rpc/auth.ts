import type { Micros } from "../../../kernel/index.js";
import type { AuthenticateRequest, AuthRequest, Caller } from "../api/index.js";
import { queueRead } from "../apply/index.js";
import { checkPassword, drawToken, passwordRefusal } from "../auth/index.js";
import type { EtcdState, Running } from "../server/index.js";
import { type EtcdOut, reply, unknownMethod } from "../server/index.js";
import { proposeV3 } from "./propose.js";

/** Serves a request of the Auth service. */
export function serveAuth(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: AuthRequest,
  now: Micros,
  out: EtcdOut,
): void {
  const { profile } = state.config;
  switch (request.op) {
    case "authenticate":
      // The password is checked once the member is up to date.
      queueRead(run, { caller, request }, now, out);
      return;
    case "auth-status":
      if (profile.authStatus) proposeV3(state, run, caller, request, now, out);
      else reply(caller, unknownMethod("AuthStatus", "etcdserverpb.Auth"), true, out);
      return;
    case "auth-user-add":
    case "auth-user-change-password": {
      const refusal = passwordRefusal(profile, request.password);
      if (refusal === null) proposeV3(state, run, caller, request, now, out);
      else reply(caller, refusal, true, out);
      return;
    }
    default:
      proposeV3(state, run, caller, request, now, out);
  }
}

/** Completes a login on a member that is up to date: checks the password and proposes a token. */
export function logIn(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: AuthenticateRequest,
  now: Micros,
  out: EtcdOut,
): void {
  const { auth } = run.stores;
  const { op, name, password } = request;
  const refusal = checkPassword(auth, name, password);
  if (refusal !== null) {
    reply(caller, refusal, true, out);
    return;
  }
  const write = { op, name, token: drawToken(run.tokenLetters) } as const;
  const after = { kind: "login", request, revision: auth.revision } as const;
  proposeV3(state, run, caller, write, now, out, after);
}
