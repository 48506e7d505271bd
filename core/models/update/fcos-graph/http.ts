import type { GraphQuery, GraphReply } from "./server.js";

const NAMES = [
  "basearch",
  "group",
  "node_uuid",
  "oci",
  "os_checksum",
  "os_version",
  "platform",
  "rollout_wariness",
  "stream",
] as const;

/** Reads the parameters of `GET /v1/graph`, or returns null if the request is a bad one (400). */
export function readGraphQuery(
  parameters: Iterable<readonly [name: string, value: string]>,
): GraphQuery | null {
  const found = new Map<string, string>();
  for (const [name, value] of parameters) {
    if (!NAMES.some((known) => known === name)) continue;
    if (found.has(name)) return null;
    found.set(name, value);
  }
  const oci = found.get("oci");
  found.delete("oci");
  if (oci !== undefined && oci !== "true" && oci !== "false") return null;
  return { ...Object.fromEntries(found), ...(oci !== undefined && { oci: oci === "true" }) };
}

/**
 * Returns a reply as it is sent: JSON with an indentation of two, or an empty body after an error.
 */
export function graphResponse(reply: GraphReply): {
  readonly status: number;
  readonly body: string;
} {
  if (!reply.ok) return { status: reply.status ?? 500, body: "" };
  return { status: 200, body: JSON.stringify(reply.graph, null, 2) };
}
