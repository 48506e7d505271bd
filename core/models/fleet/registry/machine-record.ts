import { remembered } from "../../../kernel/index.js";
import { goJson } from "../../../text/go/index.js";
import type { V2Node } from "../../etcd/index.js";
import type { MachineState } from "./machine.js";
import { baseName, KNOWN_MAX, parseObject, textOf, textsOf } from "./value.js";

/** The record that a machine writes about itself. */
export interface MachinePresence {
  readonly id: string;
  readonly publicIp: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** Settings that other machines must know. None by default. */
  readonly capabilities?: MachineCapabilities;
}

/** Optional features of a machine. */
export interface MachineCapabilities {
  readonly disableEngine: boolean;
  readonly grpc: boolean;
}

const VERSION = "1.0.0";

/** The last record of each machine, by its metadata, because it writes the same one again and again. */
const records = new WeakMap<object, { readonly machine: MachinePresence; readonly json: string }>();

/** The record as fleet writes it. */
export function machineJson(machine: MachinePresence): string {
  const known = records.get(machine.metadata);
  if (known !== undefined && isSameMachine(known.machine, machine)) return known.json;
  const { id, publicIp, metadata, capabilities } = machine;
  const sorted = Object.entries(metadata).sort(([left], [right]) => (left < right ? -1 : 1));
  const json = goJson({
    ID: id,
    PublicIP: publicIp,
    Metadata: Object.fromEntries(sorted),
    Capabilities: {
      DISABLE_ENGINE: capabilities?.disableEngine ?? false,
      GRPC: capabilities?.grpc ?? false,
    },
    Version: VERSION,
  });
  records.set(metadata, { machine, json });
  return json;
}

/** Whether two records with the same metadata are equal. */
function isSameMachine(left: MachinePresence, right: MachinePresence): boolean {
  return (
    left.id === right.id &&
    left.publicIp === right.publicIp &&
    left.capabilities?.disableEngine === right.capabilities?.disableEngine &&
    left.capabilities?.grpc === right.capabilities?.grpc
  );
}

/**
 * Parses a machine's directory, with dynamic metadata merged over its own. The ID is "" if only
 * metadata is left. Null if the object isn't valid JSON, where fleet gives up reading.
 */
export function parseMachine(node: V2Node): MachineState | null {
  let machine: MachineState = NO_MACHINE;
  let changes: readonly V2Node[] = NO_NODES;
  for (const child of node.nodes ?? NO_NODES) {
    if (child.key.endsWith("/object")) {
      const found = machineIn(child.value ?? "");
      if (found === null) return null;
      machine = found;
    } else if (child.key.endsWith("/metadata")) changes = child.nodes ?? NO_NODES;
  }
  const metadata = { ...machine.metadata };
  for (const { key, value = "" } of changes) {
    if (value === "") delete metadata[baseName(key)];
    else metadata[baseName(key)] = value;
  }
  return { id: machine.id, metadata };
}

const NO_NODES: readonly V2Node[] = [];
const NO_MACHINE: MachineState = { id: "", metadata: {} };

/** What a machine has written about itself. Null if it isn't valid JSON. */
const machineIn = remembered((value: string): MachineState | null => {
  const model = parseObject(value);
  return model === null ? null : { id: textOf(model.ID), metadata: textsOf(model.Metadata) };
}, KNOWN_MAX);

/** The address in a machine's directory, or "". */
export function publicIpOf(directory: V2Node): string {
  return textOf(machineObject(directory)?.PublicIP);
}

/** Whether a machine has gRPC enabled. */
export function hasGrpc(directory: V2Node): boolean {
  const capabilities = machineObject(directory)?.Capabilities;
  return (
    capabilities !== null &&
    typeof capabilities === "object" &&
    "GRPC" in capabilities &&
    capabilities.GRPC === true
  );
}

function machineObject(directory: V2Node): Record<string, unknown> | null {
  const object = directory.nodes?.find(({ key }) => key.endsWith("/object"));
  return parseObject(object?.value ?? "");
}
