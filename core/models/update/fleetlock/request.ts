import {
  type ByteText,
  GoDecoder,
  goJson,
  namesField,
  quote,
  readGoJson,
  toBytes,
} from "../../../text/go/index.js";
import { queryEscape } from "../semaphore.js";
import { encodeSlots } from "./slots.js";

export interface FleetLockConfig {
  /**
   * `faithful` answers like airlock. `fixed` answers 409 if a group is full, not 500, and refuses
   * group names that the protocol doesn't allow.
   */
  readonly profile: "faithful" | "fixed";
  /** Groups and their slots, the number of hosts that may reboot at the same time. */
  readonly groups: ReadonlyMap<string, number>;
}

/** A request over HTTP. Its method is ignored, as in airlock. */
export interface FleetLockRequest {
  readonly path: string;
  /** The header `fleet-lock-protocol`; null if it is missing. */
  readonly protocol: string | null;
  readonly body: ByteText;
}

export interface FleetLockAnswer {
  readonly status: number;
  /** Empty, JSON with `kind` and `value`, or plain text. The type is text/plain in all cases. */
  readonly body: string;
}

/** A valid request of a host that wants to reboot (`lock`), or has done so (`unlock`). */
export interface SlotRequest {
  readonly purpose: "lock" | "unlock";
  readonly group: string;
  readonly id: string;
  /** The group's key in the store. */
  readonly key: string;
  /** The value to create the key with, if it doesn't exist. */
  readonly initial: string;
}

export type Received =
  | { readonly valid: true; readonly request: SlotRequest }
  | {
      readonly valid: false;
      readonly answer: FleetLockAnswer;
      /** Who has asked, if only its group is wrong. */
      readonly client?: Pick<SlotRequest, "group" | "id">;
    };

const PURPOSES: ReadonlyMap<string, SlotRequest["purpose"]> = new Map([
  ["/v1/pre-reboot", "lock"],
  ["/v1/steady-state", "unlock"],
]);

const VALID_GROUP = /^[a-zA-Z0-9.-]+$/;

/** Reads a request. Answers it if it is invalid, else returns what to change in the store. */
export function receive(config: FleetLockConfig, request: FleetLockRequest): Received {
  const purpose = PURPOSES.get(request.path);
  if (purpose === undefined) {
    return { valid: false, answer: { status: 404, body: "404 page not found\n" } };
  }
  const identity = readIdentity(request);
  if (typeof identity === "string") return invalidIdentity(identity);
  const { group, id } = identity;
  if (config.profile === "fixed" && !VALID_GROUP.test(group)) {
    return {
      ...invalidIdentity(`invalid client group ${quote(toBytes(group))}`),
      client: identity,
    };
  }
  const slots = config.groups.get(group);
  if (slots === undefined) {
    const answer = failure(400, "unknown_group", `unknown group ${quote(toBytes(group))}`);
    return { valid: false, answer, client: identity };
  }
  const key = `com.coreos.airlock/groups/${queryEscape(group)}/v1/semaphore`;
  const initial = encodeSlots({ total: BigInt(slots), holders: [] });
  return { valid: true, request: { purpose, group, id, key, initial } };
}

export function failure(status: number, kind: string, value: string): FleetLockAnswer {
  return { status, body: `${goJson({ kind, value })}\n` };
}

function invalidIdentity(reason: string): Received & { readonly valid: false } {
  const value = `failed to validate client identity: ${reason}`;
  return { valid: false, answer: failure(400, "invalid_client_identity", value) };
}

/** Returns the host's group and id, or an error in airlock's words. */
function readIdentity({
  protocol,
  body,
}: FleetLockRequest): { readonly group: string; readonly id: string } | string {
  if (protocol !== "true") return "wrong 'fleet-lock-protocol' header";
  const json = readGoJson(body);
  if (!json.ok) return json.error;
  const identity = { group: "", id: "" };
  const decoder = new GoDecoder();
  decoder.struct(json.value, "server.HTTPParams", [], (name, params) => {
    if (!namesField(name, "client_params")) return;
    decoder.struct(params, "server.Params", ["HTTPParams.client_params"], (key, value) => {
      for (const field of ["group", "id"] as const) {
        if (!namesField(key, field)) continue;
        identity[field] = decoder.text(value, identity[field], `Params.client_params.${field}`);
      }
    });
  });
  if (decoder.error !== null) return decoder.error;
  if (identity.group === "") return "empty client group";
  return identity.id === "" ? "empty client ID" : identity;
}
