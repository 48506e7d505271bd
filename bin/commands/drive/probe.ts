import type { EtcdV2Client } from "../../../adapters/clients/etcd/index.js";
import { SECOND } from "../../../core/kernel/index.js";
import type { V2Node } from "../../../core/models/etcd/index.js";
import { refuse } from "../../flags/live.js";

/** Reads fleet's registry; null if etcd has none yet. @throws FlagError if etcd has no v2 API */
export async function probeV2(
  client: EtcdV2Client,
  etcd: string,
  keyPrefix: string,
): Promise<V2Node | null> {
  const reply = await client.ask({ op: "get", key: keyPrefix, recursive: true }, 5 * SECOND);
  if (reply.ok) return reply.node;
  if ("unreachable" in reply) {
    const found = { refused: "no connection", timeout: "no reply within 5 s", closed: "no reply" };
    const advice = "Check the URL, and that etcd runs and is reachable from here";
    refuse("E_CONNECT", etcd, found[reply.unreachable], "a reply of etcd", advice);
  }
  if (reply.errorCode === KEY_NOT_FOUND) return null;
  const found = `status ${reply.status}, ${reply.message}`;
  const advice = "Fleet needs the v2 API. Start etcd 3.5 or older with --enable-v2=true";
  return refuse("E_CONNECT", etcd, found, "etcd's v2 keys API", advice);
}

const KEY_NOT_FOUND = 100;
