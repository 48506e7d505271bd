// It speaks the protocol itself, because node-zookeeper-client 1.1.3 throws if it is closed while it connects.
import { connect } from "node:net";

const OP = { create: 1, getData: 4, closeSession: -11 };
const NO_NODE = -101;
const ALL_PERMISSIONS = 31;
const SESSION_MS = 6000;
/** A reply begins with its size, xid and zxid. */
const ERROR_AT = 16;

function encoded(field) {
  if (typeof field === "string") return sized(Buffer.from(field));
  return typeof field === "number" ? Buffer.from(Int32Array.of(field).buffer).swap32() : field;
}

function sized(...fields) {
  const body = Buffer.concat(fields.map(encoded));
  return Buffer.concat([encoded(body.length), body]);
}

/** Each request has a new session, because a server refuses a client that has seen a later state. */
async function ask({ host, port }, ...request) {
  const socket = connect(port, host);
  const none = Buffer.alloc(8);
  socket.write(sized(0, none, SESSION_MS, none, "", Buffer.of(0)));
  let bytes = Buffer.alloc(0);
  for await (const chunk of socket) {
    if (bytes.length === 0)
      socket.write(Buffer.concat([sized(1, ...request), sized(2, OP.closeSession)]));
    bytes = Buffer.concat([bytes, chunk]);
  }
  const reply = bytes.subarray(4 + bytes.readInt32BE());
  if (reply.length < 4 + reply.readInt32BE()) throw new Error("The reply is incomplete");
  return { error: reply.readInt32BE(ERROR_AT), text: reply.toString("latin1") };
}

export async function write({ key, value, ...server }) {
  const acl = [1, ALL_PERMISSIONS, "world", "anyone"];
  const { error } = await ask(server, OP.create, `/${key}`, value, ...acl, 0);
  if (error !== 0) throw new Error(`Error ${error}`);
}

export async function read({ key, ...server }) {
  const { error, text } = await ask(server, OP.getData, `/${key}`, Buffer.of(0));
  if (error === NO_NODE) return null;
  if (error !== 0) throw new Error(`Error ${error}`);
  return text;
}
