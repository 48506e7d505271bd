import type { Micros } from "../../../kernel/index.js";
import type { Caller, LeaseId, LeaseRequest } from "../api/index.js";
import { isLeaseId } from "../apply/index.js";
import { leasesByExpiry } from "../lease/index.js";
import type { EtcdState, Running } from "../server/index.js";
import { type EtcdOut, newOrigin, REQUESTS_PER_START, reply, v3Answer } from "../server/index.js";
import { serveLeaseCall } from "./lease-calls.js";
import { proposeV3 } from "./propose.js";

/** Serves a request of the Lease service. */
export function serveLease(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: LeaseRequest,
  now: Micros,
  out: EtcdOut,
): void {
  switch (request.op) {
    case "lease-grant": {
      const { ttl } = request;
      const id = isLeaseId(request.id) ? request.id : freeLeaseId(run);
      proposeV3(state, run, caller, { op: "lease-grant", id, ttl }, now, out);
      return;
    }
    case "lease-revoke":
      proposeV3(state, run, caller, request, now, out);
      return;
    case "lease-list": {
      const leases = leasesByExpiry(run.stores.lessor).map(({ id }) => id);
      reply(caller, v3Answer(run, { op: "lease-list", leases }), true, out);
      return;
    }
    case "lease-keep-alive":
    case "lease-time-to-live":
      serveLeaseCall(state, run, caller, { ...request, id: known(request.id) }, now, out);
  }
}

function known(id: LeaseId): LeaseId {
  return isLeaseId(id) ? id : "";
}

/**
 * A positive lease id that no member has given out, made as etcd numbers its requests (pkg/idutil): 16 bits
 * of the member id, 40 bits of its start time in milliseconds, and 8 bits of a counter that overflows into
 * the time.
 */
function freeLeaseId(run: Running): LeaseId {
  const member = BigInt(`0x${run.memberId}`) & 0xffffn;
  const started = BigInt(Math.floor(run.watches.startedAt / 1000)) & ((1n << 40n) - 1n);
  const count = BigInt(newOrigin(run).request % REQUESTS_PER_START);
  const suffix = ((started << 8n) + count) & ((1n << 48n) - 1n);
  const id = ((member << 48n) | suffix) & ((1n << 63n) - 1n);
  return id.toString(16).padStart(16, "0");
}
