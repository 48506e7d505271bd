import { createHmac } from "node:crypto";
import type { Micros } from "../../../core/kernel/index.js";
import type { WeeklyWindow } from "../../../core/models/drain-controller/index.js";
import type {
  NodeEffect,
  NodeReply,
  NodeRequest,
  Resident,
} from "../../../core/operate/rollout/index.js";
import type { NodeReading, NodeStatus } from "../../../core/operate/status/index.js";
import {
  type ListedNode,
  plainId,
  type ResidentsRequest,
} from "../../../core/operate/update-server/index.js";

/** The cluster whose nodes a service drains. */
export interface ServedCluster {
  /** Rejects if the API doesn't answer. */
  list(): Promise<readonly NodeStatus[]>;
  /** Rejects if the API doesn't answer. */
  listResidents(request: ResidentsRequest): Promise<readonly Resident[]>;
  /** An API that doesn't answer is no error. */
  perform(effect: NodeEffect): Promise<NodeReply>;
  /** A drain is cancelled after so long. */
  readonly timeout: Micros;
  /** An updated node is lost if it is not ready after so long. */
  readonly readyTimeout: Micros;
  /** Drains, and the reboots of hosts that are no nodes, begin only within it. */
  readonly window?: WeeklyWindow | null;
  /** Mistakes in the policy file, in sentences. The file is read only at the start. */
  readonly policyProblems?: readonly string[];
  /** Reboot groups whose hosts are no nodes. */
  readonly skipped: readonly string[];
}

/** A request about a node, whichever boot it is in. */
export function effectOn(node: string, machineId: string, request: NodeRequest): NodeEffect {
  return { kind: "node", host: node, machineId, bootId: "", request };
}

/** `APP_ID` in Zincati's src/identity/mod.rs. */
const ZINCATI = Buffer.from("de35106b6ec24688b63afddaa156679b", "hex");

/** The id that Zincati sends by default; see sd_id128_get_machine_app_specific(3). */
export function zincatiId(machineId: string): string {
  const hash = createHmac("sha256", Buffer.from(machineId, "hex")).update(ZINCATI).digest();
  // The version and the variant of a random UUID.
  hash.writeUInt8((hash.readUInt8(6) & 0x0f) | 0x40, 6);
  hash.writeUInt8((hash.readUInt8(8) & 0x3f) | 0x80, 8);
  return hash.toString("hex", 0, 16);
}

function idsOf({ machineId }: NodeStatus): string[] {
  const own = plainId(machineId);
  return /^[0-9a-f]{32}$/.test(own) ? [own, zincatiId(own)] : [];
}

/** Gives each node the ids of its host. Clones get none, because nobody can tell which of them has updated. */
export function withIds(nodes: readonly NodeStatus[]): ListedNode[] {
  const counts = new Map<string, number>();
  for (const id of nodes.map(({ machineId }) => plainId(machineId)))
    counts.set(id, (counts.get(id) ?? 0) + 1);
  return nodes.map((node) => {
    const { name, isReady, bootId, machineId } = node;
    return { name, isReady, bootId, ids: counts.get(plainId(machineId)) === 1 ? idsOf(node) : [] };
  });
}

/** Finds the node of a FleetLock client. The name of a node doesn't count as an id, because anybody could guess it. */
export function nodeWithId(id: string, nodes: readonly NodeStatus[]): NodeReading {
  const [node = null, other] = nodes.filter((each) => idsOf(each).includes(plainId(id)));
  if (other === undefined) return { node, error: "" };
  return {
    node: null,
    error: `the nodes ${node?.name} and ${other.name} have the same machine ID`,
  };
}
