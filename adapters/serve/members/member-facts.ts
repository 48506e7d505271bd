import type { ClientReply, ClientRequest } from "../../../core/models/etcd/index.js";

/** Longest key or value in a fact, in bytes. */
const TEXT_MAX = 100;

/** The names of writes in facts. */
const WRITES: Partial<Record<ClientRequest["op"], string>> = {
  "kv-put": "put",
  "kv-delete-range": "delete",
  "kv-compact": "compact",
  "lease-grant": "lease-grant",
  "lease-revoke": "lease-revoke",
};

/** Whether a request of the v3 API may change keys or leases. */
export function isWrite(request: ClientRequest): boolean {
  if (request.op !== "kv-txn") return request.op in WRITES;
  return request.success.some(isWrite) || request.failure.some(isWrite);
}

type Fields = Readonly<Record<string, unknown>>;

/** The fact about a write that the cluster has applied, or about a read that may be stale; null for other replies. */
export function factOf(
  request: ClientRequest,
  reply: ClientReply,
): { readonly kind: "program.read" | "program.wrote"; readonly data: Fields } | null {
  if (!("result" in reply)) return null;
  if (isWrite(request)) return { kind: "program.wrote", data: describeWrite(request, reply) };
  if (request.op !== "kv-range" || request.serializable !== true) return null;
  const data = { key: textOf(request.key), revision: reply.header.revision };
  return { kind: "program.read", data };
}

function describeWrite(
  request: ClientRequest,
  { result, header }: Extract<ClientReply, { readonly result: unknown }>,
): Fields {
  const { revision } = header;
  if (request.op === "kv-txn" && result.op === "kv-txn") {
    const { succeeded } = result;
    const [taken, other] = succeeded
      ? [request.success, request.failure]
      : [request.failure, request.success];
    const first = taken.find(isWrite) ?? other.find(isWrite);
    return { op: "txn", ...(first && subjectOf(first)), succeeded, revision };
  }
  const granted = result.op === "lease-grant" ? { lease: result.id, ttl: result.ttl } : {};
  return { op: WRITES[request.op], ...subjectOf(request), ...granted, revision };
}

function subjectOf(request: ClientRequest): Fields {
  switch (request.op) {
    case "kv-put": {
      const { key, value, lease } = request;
      return { key: textOf(key), value: textOf(value), ...(lease ? { lease } : {}) };
    }
    case "kv-delete-range":
      return { key: textOf(request.key) };
    case "lease-revoke":
      return { lease: request.id };
    case "kv-compact":
      return { upTo: request.revision };
    default:
      return {};
  }
}

/** The start of a byte string, as text. */
export function textOf(bytes: string): string {
  return Buffer.from(bytes.slice(0, TEXT_MAX), "latin1").toString();
}
