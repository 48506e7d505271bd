import type { Compare, RequestOp, TxnRequest } from "../../../../core/models/etcd/index.js";
import { permissionMessage } from "../auth.js";
import type { CallName, CallRequest } from "../calls.js";
import { bytes, signedId, unsignedId, type Wire } from "../fields.js";

const WRITERS: { readonly [Name in CallName]: (request: CallRequest<Name>) => Wire } = {
  "kv-range": (request) => ({
    key: bytes(request.key),
    ...rangeEndMessage(request.rangeEnd),
    limit: String(request.limit ?? 0),
    revision: String(request.revision ?? 0),
    sort_order: (request.sortOrder ?? "none").toUpperCase(),
    sort_target: (request.sortTarget ?? "key").toUpperCase(),
    serializable: request.serializable === true,
    keys_only: request.keysOnly === true,
    count_only: request.countOnly === true,
    min_mod_revision: String(request.minModRevision ?? 0),
    max_mod_revision: String(request.maxModRevision ?? 0),
    min_create_revision: String(request.minCreateRevision ?? 0),
    max_create_revision: String(request.maxCreateRevision ?? 0),
  }),
  "kv-put": (request) => ({
    key: bytes(request.key),
    value: bytes(request.value),
    lease: signedId(request.lease ?? ""),
    prev_kv: request.prevKv === true,
    ignore_value: request.ignoreValue === true,
    ignore_lease: request.ignoreLease === true,
  }),
  "kv-delete-range": (request) => ({
    key: bytes(request.key),
    ...rangeEndMessage(request.rangeEnd),
    prev_kv: request.prevKv === true,
  }),
  "kv-txn": txnMessage,
  "kv-compact": (request) => ({ revision: String(request.revision) }),
  "lease-grant": (request) => ({ TTL: String(request.ttl), ID: signedId(request.id ?? "") }),
  "lease-revoke": (request) => ({ ID: signedId(request.id) }),
  "lease-keep-alive": (request) => ({ ID: signedId(request.id) }),
  "lease-time-to-live": (request) => ({ ID: signedId(request.id), keys: request.keys === true }),
  "lease-list": () => ({}),
  "auth-user-add": ({ name, password, noPassword }) => ({
    name,
    password,
    ...(noPassword === true ? { options: { no_password: true } } : {}),
  }),
  "auth-enable": () => ({}),
  "auth-disable": () => ({}),
  "auth-status": () => ({}),
  authenticate: ({ name, password }) => ({ name, password }),
  "auth-user-get": ({ name }) => ({ name }),
  "auth-user-list": () => ({}),
  "auth-user-delete": ({ name }) => ({ name }),
  "auth-user-change-password": ({ name, password }) => ({ name, password }),
  "auth-user-grant-role": ({ user, role }) => ({ user, role }),
  "auth-user-revoke-role": ({ name, role }) => ({ name, role }),
  "auth-role-add": ({ name }) => ({ name }),
  "auth-role-get": ({ role }) => ({ role }),
  "auth-role-list": () => ({}),
  "auth-role-delete": ({ role }) => ({ role }),
  "auth-role-grant-permission": ({ name, permission }) => ({
    name,
    perm: permissionMessage(permission),
  }),
  "auth-role-revoke-permission": ({ role, key, rangeEnd }) => ({
    role,
    key: bytes(key),
    range_end: bytes(rangeEnd),
  }),
  "member-list": (request) => ({ linearizable: request.linearizable === true }),
  "member-add": (request) => ({ peerURLs: request.peerUrls, isLearner: request.learner === true }),
  "member-remove": (request) => ({ ID: unsignedId(request.member) }),
  "member-update": (request) => ({ ID: unsignedId(request.member), peerURLs: request.peerUrls }),
  "member-promote": (request) => ({ ID: unsignedId(request.member) }),
  alarm: (request) => ({
    action: request.action.toUpperCase(),
    memberID: unsignedId(request.member),
    alarm: request.alarm.toUpperCase(),
  }),
  status: () => ({}),
  defragment: () => ({}),
  hash: () => ({}),
  "hash-kv": (request) => ({ revision: String(request.revision) }),
  "move-leader": (request) => ({ targetID: unsignedId(request.to) }),
  downgrade: (request) => ({ action: request.action.toUpperCase(), version: request.version }),
};

/** Converts a request to protobuf, as a client does. */
export function writeRequest<Name extends CallName>(name: Name, request: CallRequest<Name>): Wire {
  return WRITERS[name](request);
}

/**
 * Omits an empty end. etcd reads an empty `range_end` that was sent as "\0", all keys from `key` on, unless the
 * request goes through the raft log, whose encoding drops empty fields.
 */
function rangeEndMessage(rangeEnd = ""): Wire {
  return rangeEnd === "" ? {} : { range_end: bytes(rangeEnd) };
}

function txnMessage(request: TxnRequest): Wire {
  return {
    compare: request.compare.map(compareMessage),
    success: request.success.map(requestOpMessage),
    failure: request.failure.map(requestOpMessage),
  };
}

function requestOpMessage(op: RequestOp): Wire {
  switch (op.op) {
    case "kv-range":
      return { request_range: writeRequest(op.op, op) };
    case "kv-put":
      return { request_put: writeRequest(op.op, op) };
    case "kv-delete-range":
      return { request_delete_range: writeRequest(op.op, op) };
    case "kv-txn":
      return { request_txn: txnMessage(op) };
  }
}

function compareMessage(compare: Compare): Wire {
  return {
    result: compare.result === "not-equal" ? "NOT_EQUAL" : compare.result.toUpperCase(),
    target: compare.target.field.toUpperCase(),
    key: bytes(compare.key),
    ...rangeEndMessage(compare.rangeEnd),
    ...operandMessage(compare.target),
  };
}

function operandMessage(target: Compare["target"]): Wire {
  switch (target.field) {
    case "version":
      return { version: String(target.operand) };
    case "create":
      return { create_revision: String(target.operand) };
    case "mod":
      return { mod_revision: String(target.operand) };
    case "lease":
      return { lease: signedId(target.operand) };
    case "value":
      return { value: bytes(target.operand) };
  }
}
