import type { Fields } from "../../../core/view/index.js";

/** Fields of a protobuf message by their numbers. A nested message with the name `list[]` is repeated. */
type Shape = Readonly<
  Record<number, readonly [name: string, type: "number" | "flag" | "text" | Shape]>
>;

const HEADER: Shape = { 1: ["cluster_id", "number"], 2: ["member_id", "number"] };

/** What is read of etcd's replies (api/etcdserverpb/rpc.proto), with the names that its JSON has. */
export const REPLIES = {
  status: {
    1: ["header", HEADER],
    2: ["version", "text"],
    4: ["leader", "number"],
    5: ["raftIndex", "number"],
    6: ["raftTerm", "number"],
    7: ["raftAppliedIndex", "number"],
    8: ["errors[]", "text"],
    10: ["isLearner", "flag"],
  },
  members: {
    2: ["members[]", { 1: ["ID", "number"], 2: ["name", "text"], 5: ["isLearner", "flag"] }],
  },
  read: { 1: ["header", HEADER] },
} as const satisfies Record<string, Shape>;

/** A flag for compression and the length come before a message of gRPC. */
const PREFIX_BYTES = 5;

/** The reply in curl's headers and the lines of `od -An -tx1`; null if the call failed. Numbers become texts. */
export function grpcReply(output: string, shape: Shape): Fields | null {
  if (!/^grpc-status: 0\b/m.test(output)) return null;
  const lines = output.match(/^(?: +[0-9a-f]{2})+ *$/gm) ?? [];
  const bytes = Buffer.from(lines.join("").replaceAll(" ", ""), "hex");
  return decodeProtobuf(bytes.subarray(PREFIX_BYTES), shape);
}

/** Reads a message that has only the wire types 0, a varint, and 2, bytes after their length. */
export function decodeProtobuf(bytes: Buffer, shape: Shape): Fields {
  const fields: Record<string, unknown> = {};
  const lists: Record<string, unknown[]> = {};
  let at = 0;
  const varint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = bytes[at++] ?? 0;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  };
  while (at < bytes.length) {
    const [tag, number] = [Number(varint()), varint()];
    const content = bytes.subarray(at, tag % 8 === 2 ? at + Number(number) : at);
    at += content.length;
    const field = shape[tag >> 3];
    if (field === undefined) continue;
    const [name, type] = field;
    const plain = { number: String(number), flag: number !== 0n, text: content.toString() };
    const value = typeof type === "string" ? plain[type] : decodeProtobuf(content, type);
    const list = name.slice(0, -"[]".length);
    if (name.endsWith("[]")) lists[list] = [...(lists[list] ?? []), value];
    else fields[name] = value;
  }
  return { ...fields, ...lists };
}
