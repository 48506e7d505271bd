import type { Bytes } from "../../../kernel/index.js";
import type { AuthHeader, Compare, RequestOp, TxnRequest, V3Write } from "../api/index.js";
import { idField, messageField, numberField, textField } from "../storage/index.js";

/**
 * Length of a write in etcd's log, which --max-request-bytes limits: a protobuf InternalRaftRequest with a header
 * (raft_internal.proto). Texts count one byte for each character.
 *
 * @param memberId - the member that proposes the write, because its id is part of the request's number
 */
export function requestBytes(write: V3Write, auth: AuthHeader | null, memberId: string): Bytes {
  const login = auth === null ? 0 : textField(auth.user.length) + numberField(auth.revision);
  // Fields from 16 on have a tag of two bytes.
  const header = 1 + messageField(numberBytes(memberId) + login);
  const isLater = write.op.startsWith("auth");
  return header + (isLater ? 1 : 0) + messageField(bodyBytes(write));
}

/** The number of a request is a varint of 64 bits, whose upper 16 are the lower 16 of the member's id. */
function numberBytes(memberId: string): Bytes {
  const upper = Number.parseInt(memberId.slice(-4), 16);
  const bits = 48 + (upper === 0 ? 0 : 32 - Math.clz32(upper));
  return 1 + Math.ceil(bits / 7);
}

function bodyBytes(write: V3Write): Bytes {
  switch (write.op) {
    case "kv-put":
    case "kv-delete-range":
    case "kv-txn":
      return opBytes(write);
    default:
      return textsIn(write);
  }
}

/** Other requests are long only if their texts are. */
function textsIn(value: object): Bytes {
  let bytes = 0;
  for (const [name, field] of Object.entries(value)) {
    if (typeof field === "string" && name !== "op") bytes += textField(field.length);
    else if (typeof field === "object" && field !== null) bytes += messageField(textsIn(field));
  }
  return bytes;
}

function opBytes(op: RequestOp): Bytes {
  switch (op.op) {
    case "kv-put":
      return (
        textField(op.key.length) +
        textField(op.value.length) +
        idField(op.lease ?? "") +
        flags(op.prevKv, op.ignoreValue, op.ignoreLease)
      );
    case "kv-delete-range":
      return textField(op.key.length) + textField(op.rangeEnd?.length ?? 0) + flags(op.prevKv);
    case "kv-range": {
      const { key, rangeEnd = "", sortTarget = "key", sortOrder = "none" } = op;
      const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = op;
      const bounds = [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision];
      const numbers = [op.limit, op.revision, ...bounds];
      const sorted = flags(sortTarget !== "key", sortOrder !== "none");
      return (
        textField(key.length) +
        textField(rangeEnd.length) +
        numbers.reduce<Bytes>((sum, number) => sum + numberField(number ?? 0), sorted) +
        flags(op.serializable, op.keysOnly, op.countOnly)
      );
    }
    case "kv-txn":
      return txnBytes(op);
  }
}

function txnBytes({ compare, success, failure }: TxnRequest): Bytes {
  let bytes = 0;
  for (const each of compare) bytes += messageField(compareBytes(each));
  for (const op of [...success, ...failure]) bytes += messageField(messageField(opBytes(op)));
  return bytes;
}

/** The operand is part of a oneof, and so present even if it is 0 or empty. */
function compareBytes({ key, rangeEnd = "", result, target }: Compare): Bytes {
  const { field, operand } = target;
  const operandBytes =
    field === "value"
      ? messageField(operand.length)
      : Math.max(2, field === "lease" ? idField(operand) : numberField(operand));
  const end = rangeEnd === "" ? 0 : 1 + textField(rangeEnd.length);
  return (
    flags(result !== "equal", field !== "version") + textField(key.length) + operandBytes + end
  );
}

/** A flag that is set has a tag and a value of one byte. */
function flags(...set: readonly (boolean | undefined)[]): Bytes {
  return 2 * set.filter((flag) => flag === true).length;
}
